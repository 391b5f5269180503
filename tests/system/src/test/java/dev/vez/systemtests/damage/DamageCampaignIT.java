package dev.vez.systemtests.damage;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.app.server.StartFailure;
import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.ExpectErrors;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages a random part of a random file of a stopped standalone node, for many seeds. {@code vez
 * store check} finds the damage, and the node refuses to start. Or the node serves everything.
 */
@Timeout(1_200)
final class DamageCampaignIT {

  private enum Outcome {
    SERVES_EVERYTHING,
    REFUSES
  }

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;
  private KnownMessages known;

  @BeforeEach
  void fill() {
    Broker broker = brokers.start();
    known = KnownMessages.fill(broker.client());
    DataFolders.copy(broker.dataFolder(), folder.resolve("killed"));
    broker.stop();
    DataFolders.copy(broker.dataFolder(), folder.resolve("stopped"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  @Tag("ci")
  void shouldServeEverythingWithoutDamage(String end) {
    Path copy = folder.resolve("copy");
    DataFolders.copy(folder.resolve(end), copy);

    assertThat(outcome(copy)).isEqualTo(Outcome.SERVES_EVERYTHING);
  }

  @Test
  @Tag("ci")
  @ExpectErrors({"has failed and rejects all writes", "The replica on this node has failed"})
  void shouldFindDamage() {
    assertThat(run(0, 24)).containsKeys(Outcome.REFUSES);
  }

  @Test
  @Tag("crashes")
  @ExpectErrors({"has failed and rejects all writes", "The replica on this node has failed"})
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
      Folders.delete(copy);
    }
    System.out.println("Outcomes of damage: " + outcomes);
    return outcomes;
  }

  private Outcome outcome(Path copy) {
    Invocation check = Invocation.of("store", "check", "--data-dir", copy.toString());
    try (Broker broker = brokers.at(copy).start()) {
      TestClient client = broker.client();
      assertThat(known.missing(client)).isEmpty();
      assertThat(check.code()).as(check.err()).isZero();
      join(client.enqueue("orders", Map.of("tenant", "new"), ByteString.EMPTY));
      return Outcome.SERVES_EVERYTHING;
    } catch (StartFailure refused) {
      assertThat(refused).hasMessageContaining("missing or damaged");
      return Outcome.REFUSES;
    }
  }
}
