package dev.vez.systemtests.telemetry;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.AlertRules;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * No alert fires under normal load: a hundred messages per second of ten tenants, a burst every
 * minute, and a few failures.
 *
 * <p>Some alerts fire only after half an hour. So the load runs ten times as fast, and the rules
 * see the scrapes ten times as far apart as they are. {@code -Dvez.load.minutes=N} sets the
 * duration that the rules see, and {@code -Dvez.load.speed=1} runs the test in real time.
 */
@Tag("timing")
final class NormalLoadIT {

  private static final Duration LENGTH =
      Duration.ofMinutes(Integer.getInteger("vez.load.minutes", 40));
  private static final int SPEED = Integer.getInteger("vez.load.speed", 10);

  private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);
  private static final Duration TICK = Duration.ofMillis(100);
  private static final int MESSAGES_PER_TICK = 10;
  private static final int TICKS_PER_BURST = 600;
  private static final int MESSAGES_PER_BURST = 2_000;
  private static final int MESSAGES_PER_FAILURE = 200;

  private static final String SCRIPT =
      """
      function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end
      function on_failure(msg) return { action = "retry", delay_ms = 1000 } end
      """;

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldFireNoAlert() {
    assumeTrue(AlertRules.canBeEvaluated(), "requires promtool");
    AtomicLong processed = new AtomicLong();
    Broker broker = brokers.create().asProcess("-Xmx1g").withHttp().start();
    TestClient client = broker.client();
    join(client.createQueue(new NewQueue("orders", SCRIPT, SCRIPT, Duration.ofSeconds(30))));
    join(client.createQueue(NewQueue.named("idle")));
    AlertRules rules = new AlertRules(broker.httpPort(), brokers.folder(), SCRAPE_INTERVAL, SPEED);
    long sent = 0;
    try (Consumer _ =
            client.subscribe(
                "orders",
                ConsumeOptions.DEFAULT.withConcurrency(4),
                job -> {
                  if (job.headers().containsKey("fails") && job.attempts() == 0) {
                    throw new IllegalStateException("fails at the first attempt");
                  }
                  processed.incrementAndGet();
                });
        Producer producer = client.producer()) {
      long start = System.nanoTime();
      long scrapes = 0;
      for (long tick = 0; tick * TICK.toNanos() < LENGTH.toNanos(); tick++) {
        Elapse.of(Duration.ofNanos(start + tick * TICK.toNanos() / SPEED - System.nanoTime()));
        int count = tick % TICKS_PER_BURST == 0 ? MESSAGES_PER_BURST : MESSAGES_PER_TICK;
        for (int i = 0; i < count; i++) {
          sent++;
          String tenant = "tenant-" + sent % 10;
          var _ =
              producer.send(
                  Message.of("orders", new byte[1_000])
                      .headers(
                          sent % MESSAGES_PER_FAILURE == 0
                              ? Map.of("tenant", tenant, "fails", "once")
                              : Map.of("tenant", tenant)));
        }
        if (System.nanoTime() - start >= scrapes * SCRAPE_INTERVAL.toNanos() / SPEED) {
          rules.scrape();
          scrapes++;
        }
      }
      producer.flush();
      long all = sent;
      Conditions.await("all messages to be processed", () -> processed.get() >= all);
    }

    assertThat(rules.fired()).isEmpty();
  }
}
