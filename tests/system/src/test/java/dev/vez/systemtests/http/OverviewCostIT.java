package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Ten viewers keep the overview of 5,000 queues open, each of which has a problem. */
@Tag("timing")
@Timeout(600)
final class OverviewCostIT {

  private static final int QUEUES = Integer.getInteger("vez.queues", 5_000);
  private static final int SECONDS = Integer.getInteger("vez.seconds", 30);
  private static final int VIEWERS = 10;

  /** As in the console. */
  private static final Duration REFRESH = Duration.ofSeconds(2);

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldCostLessThanFivePercentOfACore() throws IOException, InterruptedException {
    Broker broker =
        brokers.create().withHttp().asProcess("-Xmx1g", "-XX:TieredStopAtLevel=4").start();
    try (ApiClient client = new ApiClient(broker)) {
      for (int i = 0; i < QUEUES; i++) {
        client.call(ApiClient.CREATE_QUEUE, "{'name': 'q%d'}".formatted(i));
        client.call(ApiClient.PUBLISH, "{'queue': 'q%d', 'messages': [{}]}".formatted(i));
      }
      watch(client, Duration.ofSeconds(SECONDS), Duration.ofMillis(10)); // Lets the JIT compile.
      watch(client, Duration.ofSeconds(SECONDS / 3), REFRESH.dividedBy(VIEWERS));

      Duration before = cpuTime(broker);
      long startNanos = System.nanoTime();
      watch(client, Duration.ofSeconds(SECONDS), REFRESH.dividedBy(VIEWERS));
      double cores =
          (double) cpuTime(broker).minus(before).toNanos() / (System.nanoTime() - startNanos);

      System.out.printf("%d queues, %d viewers: %.1f %% of a core%n", QUEUES, VIEWERS, 100 * cores);
      assertThat(cores).isLessThan(0.05);
    }
  }

  private static void watch(ApiClient client, Duration length, Duration pause)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    for (long call = 1; System.nanoTime() - startNanos < length.toNanos(); call++) {
      JsonObject overview = client.call("vez.v1.VezAdmin/GetOverview", "{}");
      assertThat(overview.get("queuesWithProblems").getAsInt()).isEqualTo(QUEUES);
      client.call("vez.v1.VezAdmin/GetHealth", "{}");
      TimeUnit.NANOSECONDS.sleep(startNanos + call * pause.toNanos() - System.nanoTime());
    }
  }

  private static Duration cpuTime(Broker broker) {
    return ProcessHandle.of(broker.process().pid())
        .orElseThrow()
        .info()
        .totalCpuDuration()
        .orElseThrow();
  }
}
