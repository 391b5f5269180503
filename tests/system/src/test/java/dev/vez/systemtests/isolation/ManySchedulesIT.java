package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.JobState;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.Repeat;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import io.grpc.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Many schedules, batches, results or lanes of one tenant must not delay others or grow the heap.
 */
@Tag("timing")
class ManySchedulesIT {

  private static final int COUNT = Integer.getInteger("vez.schedules", 100_000);
  private static final String QUEUE = "reports";
  private static final String LARGE = "large";
  private static final long HOUR_MILLIS = 3_600_000;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldDelayOtherTenantsNoMoreThanDelayedMessagesDo() {
    long ofDelays = waitMillisOfOthers("delays", due -> NewMessage.newBuilder().setDelayMs(due));
    long ofSchedules = waitMillisOfOthers("schedules", ManySchedulesIT::every);

    // The margin is for the noise of a shared machine.
    assertThat(ofSchedules).isLessThanOrEqualTo(2 * ofDelays + 50);
  }

  /**
   * Returns the 95th percentile of the time from publishing to delivery for another tenant in the
   * same queue, while all messages of the large tenant are due at once.
   */
  private long waitMillisOfOthers(String kind, LongFunction<NewMessage.Builder> dueIn) {
    try (Broker broker = brokers.create().asProcess().start()) {
      Session session = new Session(broker);
      long due = System.currentTimeMillis() + 8_000 + COUNT / 4;
      session.publishAll(
          i ->
              dueIn.apply(Math.max(1_000, due - System.currentTimeMillis())).setUniqueKey("n" + i));
      Elapse.of(Duration.ofMillis(Math.max(0, due - System.currentTimeMillis())));

      Set<ByteString> ran = new HashSet<>();
      List<Long> waits = new ArrayList<>();
      while (ran.size() < COUNT) {
        assertThat(System.currentTimeMillis())
            .as("all have run")
            .isLessThan(due + LIMIT.toMillis());
        long start = System.currentTimeMillis();
        session.publish(List.of(NewMessage.newBuilder().setTenant("small").build()));
        while (!session.work(ran)) {
          assertThat(System.currentTimeMillis()).isLessThan(due + LIMIT.toMillis());
        }
        waits.add(System.currentTimeMillis() - start);
      }
      Collections.sort(waits);
      long p95 = waits.get(waits.size() * 95 / 100);
      System.out.printf(
          "%d %s took %d ms; others waited %d ms (p95)%n",
          COUNT, kind, System.currentTimeMillis() - due, p95);
      return p95;
    }
  }

  @Test
  void shouldNeedNeitherHeapNorStartUpTime() {
    Start few = restartWith(10);
    Start many = restartWith(COUNT);

    System.out.println("With few rows: " + few + "; with many: " + many);
    assertThat(many.heapBytes).isLessThan(few.heapBytes + (1 << 20));
    assertThat(many.time).isLessThan(few.time.multipliedBy(2));
  }

  @Test
  void shouldNeedNeitherHeapNorStartUpTimeForLanes() {
    Start without = restartWithLanes(_ -> "");
    Start with = restartWithLanes(i -> "lane-" + i);

    System.out.println("Without lanes: " + without + "; with lanes: " + with);
    assertThat(with.heapBytes).isLessThan(without.heapBytes + (1 << 20));
    assertThat(with.time).isLessThan(without.time.multipliedBy(2));
  }

  private Start restartWithLanes(IntFunction<String> lane) {
    Broker broker = brokers.create().asProcess().start();
    new Session(broker).publishAll(i -> NewMessage.newBuilder().setLane(lane.apply(i)));
    return restart(broker);
  }

  private record Start(Duration time, long heapBytes) {}

  private Start restartWith(int count) {
    Broker broker = brokers.create().asProcess().start();
    Session session = new Session(broker);
    session.publishAll(count, i -> every(HOUR_MILLIS).setUniqueKey("schedule-" + i));
    session.publishAll(
        count,
        i -> NewMessage.newBuilder().setUniqueKey("batch-" + i).setBatchTimeoutMs(HOUR_MILLIS));
    session.publishAll(
        count,
        i ->
            NewMessage.newBuilder().setUniqueKey("result-" + i).setKeepMs(HOUR_MILLIS).setTtlMs(1));
    assertThat(session.await("result-" + (count - 1))).isEqualTo(JobState.JOB_STATE_EXPIRED);
    return restart(broker);
  }

  private static Start restart(Broker broker) {
    broker.stop();
    long start = System.nanoTime();
    try (broker) {
      broker.start();
      return new Start(
          Duration.ofNanos(System.nanoTime() - start), broker.process().liveHeapBytes());
    }
  }

  private static NewMessage.Builder every(long millis) {
    return NewMessage.newBuilder().setRepeat(Repeat.newBuilder().setEveryMs(millis));
  }

  /** Creates the queue, and makes single calls. */
  private static final class Session {
    private final VezServiceGrpc.VezServiceBlockingStub stub;

    Session(Broker broker) {
      broker.client().createQueue(NewQueue.named(QUEUE)).toCompletableFuture().join();
      stub = VezServiceGrpc.newBlockingStub(broker.client().vez().unwrap(Channel.class));
    }

    void publishAll(IntFunction<NewMessage.Builder> message) {
      publishAll(COUNT, message);
    }

    void publishAll(int count, IntFunction<NewMessage.Builder> message) {
      for (int from = 0; from < count; from += 1_000) {
        publish(
            IntStream.range(from, Math.min(count, from + 1_000))
                .mapToObj(
                    i ->
                        message
                            .apply(i)
                            .setTenant(LARGE)
                            .setPayload(ByteString.copyFromUtf8("" + i))
                            .build())
                .toList());
      }
    }

    void publish(List<NewMessage> messages) {
      assertThat(
              stub.publishMessages(
                      PublishRequest.newBuilder().setQueue(QUEUE).addAllMessages(messages).build())
                  .getResultsList())
          .hasSameSizeAs(messages)
          .noneMatch(result -> result.hasFailure());
    }

    /** Receives and acks some messages. Returns whether another tenant's message was among them. */
    boolean work(Set<ByteString> ofLargeTenant) {
      ReceiveRequest request =
          ReceiveRequest.newBuilder().setQueue(QUEUE).setMaxMessages(256).setWaitMs(1_000).build();
      SettleRequest.Builder acks = SettleRequest.newBuilder().setQueue(QUEUE);
      boolean hasOther = false;
      for (Delivery each : stub.receive(request).getDeliveriesList()) {
        acks.addAcks(each.getLeaseId());
        if (each.getMessage().getMetadata().getTenant().equals(LARGE)) {
          ofLargeTenant.add(each.getMessage().getPayload());
        } else {
          hasOther = true;
        }
      }
      var _ = stub.settleMessages(acks.build());
      return hasOther;
    }

    JobState await(String key) {
      return stub.lookup(
              LookupRequest.newBuilder()
                  .setQueue(QUEUE)
                  .setTenant(LARGE)
                  .setUniqueKey(key)
                  .setWaitMs(20_000)
                  .build())
          .getState();
    }
  }
}
