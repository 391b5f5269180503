package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Cells;
import dev.vez.client.ClientOptions;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.BrokerProcess;
import dev.vez.systemtests.harness.BrokerSpec;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills one of two cells under the clients of all languages that are installed. */
@Tag("long")
@Tag("rotation-7")
@Timeout(300)
final class CellFailureIT {

  private static final Duration START = Duration.ofMinutes(1);

  /** The hash gives these tenants to the cells a and b. */
  private static final String OF_A = "hooli";

  private static final String OF_B = "acme";

  private final Map<Language, ClientDriver> drivers = new EnumMap<>(Language.class);
  private final List<BrokerProcess> brokers = new ArrayList<>();

  @AfterEach
  void stop() {
    drivers.values().forEach(ClientDriver::close);
    brokers.forEach(BrokerProcess::close);
  }

  @Test
  void shouldServeTheOtherCellAndLoseNothing(@TempDir Path folder) throws Exception {
    BrokerSpec specOfB = BrokerSpec.in(folder.resolve("b")).withJvmFlags("-Xmx256m");
    brokers.add(BrokerProcess.startServing(folder.resolve("a")));
    brokers.add(BrokerProcess.startServing(specOfB, START));
    BrokerProcess a = brokers.get(0);
    BrokerProcess b = brokers.get(1);
    String address = "b=%s;a=%s".formatted(b.address(), a.address());
    try (VezClient client = VezClient.of(Cells.parse(address), ClientOptions.DEFAULT)) {
      for (Language language : Language.values()) {
        if (language.isAvailable()) {
          Settings shortLease = Settings.of().visibilityTimeout(Duration.ofSeconds(2));
          client.declareQueue("early-" + language, shortLease);
          client.declareQueue("late-" + language, shortLease);
          drivers.put(
              language, new ClientDriver(language.prepare(folder), Map.of("VEZ_ADDR", address)));
        }
      }
    }
    List<String> ofB = IntStream.range(0, 20).mapToObj(i -> "b" + i).toList();
    Map<String, String> slow = Map.of("tenant", OF_B, "takes_ms", "200");
    drivers.forEach(
        (language, driver) -> {
          assertThat(driver.publish("stream", "early-" + language, slow, ofB)).isEmpty();
          assertThat(driver.publish("stream", "late-" + language, slow, List.of("last"))).isEmpty();
          assertThat(depth(b, "early-" + language)).isEqualTo(ofB.size());
        });
    drivers.forEach((language, driver) -> driver.consume("early-" + language, 2));
    drivers.values().forEach(driver -> driver.await("started", "b0"));

    b.kill();

    // Cell b stays down, so a client that waited for it would never finish these jobs.
    drivers.forEach(
        (language, driver) -> {
          driver.consume("late-" + language, 2);
          for (int i = 0; i < 20; i++) {
            String queue = (i % 2 == 0 ? "early-" : "late-") + language;
            assertThat(driver.publish("single", queue, Map.of("tenant", OF_A), List.of("a" + i)))
                .isEmpty();
            driver.await("finished", "a" + i);
          }
          assertThat(driver.cancel("early-" + language, OF_A, "nothing")).isEqualTo("NOT_FOUND");
        });

    BrokerProcess restarted = BrokerProcess.start(specOfB, b.address().port());
    brokers.add(restarted);
    restarted.awaitServing(START);

    drivers.forEach(
        (language, driver) -> {
          ofB.forEach(payload -> driver.await("finished", payload));
          driver.await("finished", "last");
          Conditions.await(() -> depth(restarted, "early-" + language) == 0);
          assertThat(driver.events("ended")).isEmpty();
        });
  }

  private static long depth(BrokerProcess broker, String queue) {
    try (TestClient client = TestClient.of(broker.address())) {
      return join(client.queueStats(queue)).getDepth();
    }
  }
}
