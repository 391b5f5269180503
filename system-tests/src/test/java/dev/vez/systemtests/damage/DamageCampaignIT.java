package dev.vez.systemtests.damage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.app.server.StartFailure;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.cli.Invocation;
import dev.vez.client.BrokerAddress;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages a random part of a random file of a stopped standalone node, for many seeds. {@code vez
 * store check} finds the damage, and the node refuses to start. Or the node serves everything.
 */
@Timeout(1_200)
@Tag("long")
final class DamageCampaignIT {

  private enum Outcome {
    SERVES_EVERYTHING,
    REFUSES
  }

  @TempDir private Path folder;
  private KnownMessages known;

  @BeforeEach
  void fill() {
    Path data = folder.resolve("data");
    try (VezServer server = VezServer.start(TestConfig.with(data));
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", server.port()))) {
      known = KnownMessages.fill(client);
      DataFolders.copy(data, folder.resolve("killed"));
    }
    DataFolders.copy(data, folder.resolve("stopped"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  void shouldServeEverythingWithoutDamage(String end) {
    Path copy = folder.resolve("copy");
    DataFolders.copy(folder.resolve(end), copy);

    assertThat(outcome(copy)).isEqualTo(Outcome.SERVES_EVERYTHING);
  }

  @Test
  void shouldFindDamage() {
    assertThat(run(0, 24)).containsKeys(Outcome.REFUSES);
  }

  @Test
  @Tag("soak")
  void shouldFindDamageForManySeeds() {
    assertThat(run(1_000, 200)).containsOnlyKeys(Outcome.values());
  }

  private Map<Outcome, Integer> run(int firstSeed, int seeds) {
    Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    for (int seed = firstSeed; seed < firstSeed + seeds; seed++) {
      Path copy = folder.resolve("copy-" + seed);
      // Most damage to a node that was stopped hits payloads, to one that was killed, the log.
      DataFolders.copy(folder.resolve(seed % 4 == 0 ? "killed" : "stopped"), copy);
      String damage = FileDamage.strike(copy, new Random(seed));
      try {
        outcomes.merge(outcome(copy), 1, Integer::sum);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + damage, e);
      }
      DataFolders.delete(copy);
    }
    System.out.println("Outcomes of damage: " + outcomes);
    return outcomes;
  }

  private Outcome outcome(Path copy) {
    Invocation check = Invocation.of("store", "check", "--data-dir", copy.toString());
    try (VezServer server = VezServer.start(TestConfig.with(copy));
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", server.port()))) {
      assertThat(known.missing(client)).isEmpty();
      assertThat(check.code()).as(check.err()).isZero();
      client
          .enqueue("orders", Map.of("tenant", "new"), ByteString.EMPTY)
          .toCompletableFuture()
          .join();
      return Outcome.SERVES_EVERYTHING;
    } catch (StartFailure refused) {
      assertThat(refused).hasMessageContaining("missing or damaged");
      return Outcome.REFUSES;
    }
  }
}
