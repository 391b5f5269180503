package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Cells;
import dev.vez.client.ClientOptions;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills one of two cells under the clients of all languages that are installed. */
@Tag("clients")
@Timeout(300)
final class CellFailureIT {

  /** The hash gives these tenants to the cells a and b. */
  private static final String OF_A = "hooli";

  private static final String OF_B = "acme";

  @RegisterExtension final Brokers brokers = new Brokers();

  private final Map<Language, ClientDriver> drivers = new EnumMap<>(Language.class);

  @Test
  void shouldServeTheOtherCellAndLoseNothing() throws Exception {
    Broker a = brokers.start();
    Broker b = brokers.create().asProcess().start();
    String address = "b=%s;a=%s".formatted(b.address(), a.address());
    try (VezClient client = VezClient.of(Cells.parse(address), ClientOptions.DEFAULT)) {
      for (Language language : Language.values()) {
        if (language.isAvailable()) {
          Settings shortLease = Settings.of().visibilityTimeout(Duration.ofSeconds(2));
          client.declareQueue("early-" + language, shortLease);
          client.declareQueue("late-" + language, shortLease);
          drivers.put(
              language,
              brokers.closeLater(new ClientDriver(language, Map.of("VEZ_ADDR", address))));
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

    b.start();
    drivers.forEach(
        (language, driver) -> {
          ofB.forEach(payload -> driver.await("finished", payload));
          driver.await("finished", "last");
          Conditions.await(() -> depth(b, "early-" + language) == 0);
          assertThat(driver.events("ended")).isEmpty();
        });
  }

  private static long depth(Broker broker, String queue) {
    return join(broker.client().queueStats(queue)).getDepth();
  }
}
