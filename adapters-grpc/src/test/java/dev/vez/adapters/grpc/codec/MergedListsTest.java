package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.api.ConfigAdmin;
import dev.vez.protos.vez.v1.ConfigEntry;
import dev.vez.protos.vez.v1.ListConfigResponse;
import dev.vez.protos.vez.v1.ListSettingsResponse;
import org.junit.jupiter.api.Test;

final class MergedListsTest {

  @Test
  void shouldEndSettingsWhereTheShorterPageEnds() {
    var merged = MergedLists.settings(settings("z/", "", "b", "e"), settings("d/", "", "a", "c"));

    assertThat(merged).isEqualTo(settings("d/", "", "a", "b", "c"));
  }

  @Test
  void shouldContinueLargeSettingsOnTheNextPage() {
    String script = "-".repeat(600_000);

    var merged = MergedLists.settings(settings("", script, "a", "c"), settings("", script, "b"));

    assertThat(merged.getTargetsCount()).isEqualTo(2);
    assertThat(merged.getNextPageToken()).isEqualTo("c/");
  }

  /** The small entry would fit, but the next page would then skip the rest of the other group. */
  @Test
  void shouldNotListConfigurationBeyondAListThatWasCutOff() {
    ListConfigResponse.Builder full = ListConfigResponse.newBuilder();
    for (int i = 0; i < ConfigAdmin.LIST_BYTES_MAX / 1_000; i++) {
      full.addEntriesBuilder().setKey("b%04d".formatted(i)).setValue("v".repeat(995));
    }
    ListConfigResponse.Builder small = ListConfigResponse.newBuilder();
    small.addEntriesBuilder().setKey("a");
    small.addEntriesBuilder().setKey("c");

    assertThat(MergedLists.config(full.build(), small.build()).getEntriesList())
        .extracting(ConfigEntry::getKey)
        .startsWith("a", "b0000")
        .doesNotContain("c");
  }

  private static ListSettingsResponse settings(String next, String script, String... queues) {
    ListSettingsResponse.Builder page = ListSettingsResponse.newBuilder().setNextPageToken(next);
    for (String queue : queues) {
      var view = page.addTargetsBuilder();
      view.getTargetBuilder().setQueue(queue);
      view.getDeclaredBuilder().setOnEnqueue(script);
    }
    return page.build();
  }
}
