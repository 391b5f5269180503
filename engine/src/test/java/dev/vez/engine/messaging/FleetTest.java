package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.delivery.BrokerHeaders;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.hooks.EnqueueHookOutput;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fleet of workers during a deployment, and while a job kills them. In virtual time. */
class FleetTest {

  private static final String QUEUE = "jobs";
  private static final long MINUTE_MILLIS = 60_000;
  private static final long JOB_MILLIS = 1_000;
  private static final String POISON = "poison";

  private final TestNode node = TestNode.started();
  private final Random random = new Random(1);
  private final List<String> published = new ArrayList<>();
  private final List<String> done = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(longs = {1, 3})
  void shouldRunEveryJobInOrderWhileTenOldWorkersRunForEachNewOneForADay(long maxAttempts) {
    createQueue(
        Settings.of(Setting.MAX_ATTEMPTS, maxAttempts)
            .with(Setting.KEEP_ORDER, true)
            .with(Setting.PER_LANE_CONCURRENCY, 1));
    for (int i = 0; i < 11; i++) {
      new Worker(4, /* isOld= */ i > 0).start();
    }

    // Bursts make jobs wait behind declined ones.
    for (int hour = 0; hour < 24; hour++) {
      for (int i = 0; i < 9; i++) {
        publish("abc".charAt(random.nextInt(3)), List.of("known", "type", "enum").get(i % 3));
      }
      node.scheduler.advanceMillis(60 * MINUTE_MILLIS);
    }

    assertThat(done).containsExactlyInAnyOrderElementsOf(published);
    for (String lane : List.of("a", "b", "c")) {
      assertThat(done)
          .filteredOn(it -> it.startsWith(lane))
          .containsExactlyElementsOf(published.stream().filter(it -> it.startsWith(lane)).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"type", "enum"})
  void shouldRunAllNewJobsOnACanaryWithOneSlot(String novelty) {
    createQueue(Settings.of(Setting.MAX_ATTEMPTS, 3));
    new Worker(10, /* isOld= */ true).start();
    new Worker(1, /* isOld= */ false).start();

    for (int i = 0; i < 60; i++) {
      publish('a', novelty);
    }
    node.scheduler.advanceMillis(20 * MINUTE_MILLIS);

    assertThat(done).containsExactlyInAnyOrderElementsOf(published);
  }

  @Test
  void shouldRunJobsWithOneAttemptAfterALateRollout() {
    createQueue(Settings.of(Setting.MAX_ATTEMPTS, 1));
    new Worker(10, /* isOld= */ true).start();
    publish('a', "type");
    node.scheduler.advanceMillis(180 * MINUTE_MILLIS);

    new Worker(10, /* isOld= */ false).start();
    for (int i = 0; i < 40; i++) {
      publish('a', "type");
    }
    node.scheduler.advanceMillis(30 * MINUTE_MILLIS);

    assertThat(done).containsExactlyInAnyOrderElementsOf(published);
  }

  @Test
  void shouldGiveUpOnlyTheJobThatKillsItsWorkerAndSayWhy() {
    createQueue(Settings.of(Setting.MAX_ATTEMPTS, 3));
    publish('a', "known");
    publish('b', "known");
    publish('c', POISON);

    new Worker(4, /* isOld= */ false).start();
    node.scheduler.advanceMillis(60 * MINUTE_MILLIS);

    assertThat(done).containsExactlyInAnyOrderElementsOf(published.subList(0, 2));
    RecordingSink dead = node.consume(QUEUE + ".dlq", 10);
    node.scheduler.runReady();
    assertThat(dead.bodies()).containsExactly(published.getLast());
    assertThat(dead.deliveries().getFirst().content().headers())
        .containsEntry(
            BrokerHeaders.FAILURE,
            "its worker was lost 10 times while this job was running (last worker: web-1:42)");
  }

  /** The first letter of a job's body names its lane. */
  private void createQueue(Settings settings) {
    node.hooks.deciding(
        "lanes",
        input ->
            new EnqueueHookOutput("acme", 1, List.of())
                .withLane(input.headers().getOrDefault("header", "-").substring(0, 1)));
    node.createQueue(QUEUE, settings.with(Setting.ON_ENQUEUE, "lanes"));
  }

  /**
   * @param kind {@code type} or {@code enum} for a job that old workers decline, or {@link #POISON}
   */
  private void publish(char lane, String kind) {
    published.add(lane + " " + published.size() + " " + kind);
    node.published(QUEUE, published.getLast());
  }

  private void after(long millis, Runnable task) {
    var _ = node.process().schedule(TimeUnit.MILLISECONDS.toNanos(millis), task);
  }

  /** One process. Its supervisor starts another if it is killed. */
  private final class Worker {
    private final int slots;
    private final boolean isOld;
    private boolean isAlive = true;

    Worker(int slots, boolean isOld) {
      this.slots = slots;
      this.isOld = isOld;
    }

    void start() {
      var request = new SubscribeRequest(QUEUE, slots, 0, SubscribeRequest.AtEnd.RELEASE);
      var stream = new CompletableFuture<Subscription>();
      var sink = new RecordingSink(job -> after(1, () -> run(stream.join(), job)));
      var _ =
          node.services()
              .messaging()
              .subscribe(request, sink)
              .thenAccept(result -> result.map(stream::complete));
    }

    private void run(Subscription stream, Delivery job) {
      if (!isAlive) {
        return;
      }
      stream.sent(job.lease(), 1);
      stream.started(job.lease());
      var leased = new LeasedMessage(job.message().id(), job.lease());
      String body = new String(job.content().payload().toByteArray(), StandardCharsets.UTF_8);
      if (body.endsWith(POISON)) {
        after(JOB_MILLIS / 10, () -> crash(stream));
      } else if (isOld && !body.endsWith("known")) {
        Verdict decline = new Verdict.Decline(/* isUnknownType= */ body.endsWith("type"));
        settle(stream, new Settlement.Nack(leased, "not understood", WorkReport.NONE, decline));
      } else {
        after(
            JOB_MILLIS,
            () -> {
              if (isAlive) {
                done.add(job.message().attempts() == 0 ? body : body + " after a failed attempt");
                settle(stream, new Settlement.Ack(leased));
              }
            });
      }
    }

    private void settle(Subscription stream, Settlement settlement) {
      var _ = stream.settle(new SettleInput(QUEUE, List.of(settlement), true));
      stream.grant(1);
    }

    private void crash(Subscription stream) {
      isAlive = false;
      stream.disconnected();
      after(1_000, new Worker(slots, isOld)::start);
    }
  }
}
