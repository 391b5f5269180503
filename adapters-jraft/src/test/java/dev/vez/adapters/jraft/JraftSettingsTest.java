package dev.vez.adapters.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Validation of the settings. */
class JraftSettingsTest {

  private static final Path FOLDER = Path.of("raft");

  @ParameterizedTest
  @ValueSource(strings = {"", "1a", "-a", "a b", "a.b", "ä"})
  void shouldRefuseClusterIds(String clusterId) {
    assertThatThrownBy(() -> JraftSettings.of(clusterId, 1, "host:1", FOLDER))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cluster id")
        .hasMessageContaining("'" + clusterId + "'");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, Integer.MAX_VALUE + 1L})
  void shouldRefuseNodeIdsThatJraftCannotKeep(long nodeId) {
    assertThatThrownBy(() -> JraftSettings.of("c", nodeId, "host:1", FOLDER))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("but is " + nodeId);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "host", "host:", ":1", "host:0", "host:65536", "host:1:2", "::1:2", "a b:1"})
  void shouldRefuseAddresses(String address) {
    assertThatThrownBy(() -> JraftSettings.of("c", 1, address, FOLDER))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + address + "'");
  }

  @Test
  void shouldTakeAnAddressInBrackets() {
    assertThat(Address.parse("[::1]:7000")).isEqualTo(new Address("[::1]", 7000));
  }

  @Test
  void shouldRefuseAnAddressThatOtherNodesCannotReach() {
    assertThatThrownBy(() -> JraftSettings.of("c", 1, "0.0.0.0:1", FOLDER))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("reach");
  }

  @Test
  void shouldRefuseLimitsOutOfRange() {
    JraftSettings settings = JraftSettings.of("c", 1, "host:1", FOLDER);

    assertThatThrownBy(() -> settings.withEntryBytesMax(JraftSettings.ENTRY_BYTES_LIMIT + 1))
        .hasMessageContaining("maximum entry size");
    assertThatThrownBy(() -> settings.withSnapshotAfter(0, 1)).hasMessageContaining("snapshot");
    assertThatThrownBy(() -> settings.withElectionTimeout(Duration.ofMillis(99)))
        .hasMessageContaining("election timeout");
    assertThatThrownBy(() -> settings.withTimeouts(Duration.ZERO, Duration.ofSeconds(1)))
        .hasMessageContaining("Timeouts must be positive");
  }
}
