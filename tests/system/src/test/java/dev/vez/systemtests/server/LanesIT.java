package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.repeated;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.LaneLimits;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.RetryAfter;
import dev.vez.client.Settings;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.ListLanesRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Ordered lanes in a cluster. The system property {@code vez.lanes} lowers their number. */
@Timeout(900)
@Tag("clusters")
final class LanesIT {
  private static final int LANES = Integer.getInteger("vez.lanes", 100_000);
  private static final int EVENTS_PER_LANE = 3;
  private static final int EVENTS = LANES * EVENTS_PER_LANE;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @RegisterExtension final Brokers brokers = new Brokers();

  /** Number of finished events, by lane. */
  private final AtomicIntegerArray finished = new AtomicIntegerArray(LANES);

  private final AtomicInteger total = new AtomicInteger();
  private final Queue<String> outOfOrder = new ConcurrentLinkedQueue<>();

  /** Workers wait at this total, so that they cannot finish before the last leader is killed. */
  private volatile int allowed = EVENTS / 2;

  @Test
  void shouldKeepTheOrderOfEachLaneThroughFailuresAndKilledLeaders() {
    Cluster cluster = brokers.cluster(3).asProcesses("-Xmx512m").start();
    try (TestClient client = cluster.connect()) {
      client
          .vez()
          .declareQueue(
              "events",
              Settings.of().keepOrder(true).maxAttempts(0).perLane(LaneLimits.of().concurrency(1)));
      publish(client);

      try (Consumer _ =
          client.subscribe(
              "events", ConsumeOptions.DEFAULT.withConcurrency(16).withPrefetch(500), this::work)) {
        awaitFinished(EVENTS / 3);
        killAndRestartLeader(cluster, EVENTS * 5 / 6);
        awaitFinished(EVENTS * 2 / 3);
        killAndRestartLeader(cluster, Integer.MAX_VALUE);
        awaitFinished(EVENTS);

        assertThat(outOfOrder).isEmpty();
        ListLanesRequest lanes =
            ListLanesRequest.newBuilder().setQueue("events").setTenant("default").build();
        // The consumer stays open, because an event whose ack was lost runs again.
        Conditions.await(
            "all lanes are forgotten",
            PATIENCE,
            () ->
                repeated(() -> client.call(VezAdminGrpc.getListLanesMethod(), lanes)).getTotal()
                    == 0);
      }
      assertThat(outOfOrder).isEmpty();
    }
  }

  private static void publish(TestClient client) {
    List<CompletionStage<?>> sent = new ArrayList<>();
    try (Producer producer = client.producer()) {
      for (int lane = 0; lane < LANES; lane++) {
        for (int event = 0; event < EVENTS_PER_LANE; event++) {
          sent.add(
              producer.send(
                  Message.of("events", ByteString.copyFromUtf8(Integer.toString(event)))
                      .lane(Integer.toString(lane))));
        }
      }
    }
    sent.forEach(Answers::join);
  }

  private void work(Job job) {
    Conditions.await("the leader is killed", PATIENCE, () -> total.get() < allowed);
    int lane = Integer.parseInt(job.lane());
    int event = Integer.parseInt(job.text());
    int expected = finished.get(lane);
    // The last event runs again if its ack was lost.
    if (event != expected && event != expected - 1) {
      outOfOrder.add("event " + event + " of lane " + lane + " instead of event " + expected);
    }
    if (job.attempts() == 0 && (lane + event) % 10 == 0) {
      throw new RetryAfter(Duration.ofMillis(20));
    }
    if (finished.compareAndSet(lane, event, event + 1)) {
      total.incrementAndGet();
    }
  }

  private void awaitFinished(int events) {
    Conditions.await(
        events + " events have finished",
        PATIENCE,
        () -> total.get() >= events || !outOfOrder.isEmpty());
  }

  private void killAndRestartLeader(Cluster cluster, int allowedAfterwards) {
    cluster.awaitWhole();
    Broker leader = cluster.awaitLeader();
    leader.kill();
    allowed = allowedAfterwards;
    leader.start();
  }
}
