package dev.vez.app.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BusiestTenantsTest {

  @Test
  void shouldLabelATenantThatHasAGoodShare() {
    BusiestTenants tenants = new BusiestTenants(4);
    for (int i = 0; i < 100; i++) {
      tenants.labelOf("rare-" + i, 1);
      tenants.labelOf("busy", 1);
    }

    assertThat(tenants.labelOf("busy", 1)).isEqualTo("busy");
    assertThat(tenants.labelOf("rare-7", 1)).isEqualTo(BusiestTenants.OTHER);
  }

  @Test
  void shouldNeverLabelMoreThanItsLimit() {
    BusiestTenants tenants = new BusiestTenants(4);
    Set<String> labels = new HashSet<>();
    for (int i = 0; i < 10_000; i++) {
      labels.add(tenants.labelOf("key-" + i / 100, 1 + i % 7));
    }

    assertThat(labels).hasSizeLessThanOrEqualTo(5).contains(BusiestTenants.OTHER);
  }

  @Test
  void shouldKeepALabelForGood() {
    BusiestTenants tenants = new BusiestTenants(2);
    tenants.labelOf("first", 1);

    for (int i = 0; i < 1_000; i++) {
      tenants.labelOf("later", 1);
    }

    assertThat(tenants.labelOf("first", 1)).isEqualTo("first");
  }

  @Test
  void shouldTellLongTenantsApartThatBeginInTheSameWay() {
    BusiestTenants tenants = new BusiestTenants(2);
    String start = "k".repeat(1_000);

    assertThat(tenants.labelOf(start + "1", 1)).isNotEqualTo(tenants.labelOf(start + "2", 1));
    assertThat(tenants.labelOf(start + "1", 1)).hasSizeLessThanOrEqualTo(100);
  }

  @Test
  void shouldTellATenantByTheNameOfTheSharedLabelFromIt() {
    BusiestTenants tenants = new BusiestTenants(2);

    assertThat(tenants.labelOf(BusiestTenants.OTHER, 1)).isNotEqualTo(BusiestTenants.OTHER);
  }
}
