package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.SubscribeRequest.AtEnd;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What happens to messages whose workers are slow, are suspended, or lose their connection. */
class WorkerLeasesTest {

  private static final long VISIBILITY_MILLIS = 30_000;
  private static final long FIRST_LOSS_MILLIS = 2_000;
  private static final long GRACE_MILLIS = 500;
  private static final long RECONNECT_MILLIS = 10_000;

  private final TestNode node = TestNode.withQueue("jobs");
  private final RecordingSink sink = new RecordingSink().handingOver();

  // Late acks

  @Test
  void shouldAcceptALateAckIfNobodyElseHasTheMessage() {
    publish(1);
    subscribe(1, sink);
    Delivery job = sink.deliveries().getFirst();
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 2 * GRACE_MILLIS);
    assertThat(node.summary("jobs").leased()).isZero();

    assertThat(node.await(node.ack(job))).isEqualTo(Result.accepted(Settled.APPLIED));

    assertThat(node.summary("jobs").depth()).isZero();
    assertThat(node.rejected(node.ack(job))).isInstanceOf(Rejection.LeaseNotFound.class);
  }

  /** Clients send an ack and the credit for the next message in one request. */
  @Test
  void shouldNotDeliverAMessageAgainWithTheCreditThatAccompaniesItsLateAck() {
    publish(1);
    Subscription worker = subscribe(1, sink);
    expire();

    var answer = node.ack(sink.deliveries().getFirst());
    worker.grant(1);

    node.accepted(answer);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(1);
    assertThat(node.summary("jobs").depth()).isZero();
  }

  /** The ack arrives at any moment around the end of its lease. */
  @Test
  void shouldAcceptAnAckOrSayThatTheLeaseIsLost() {
    for (int steps = 0; steps < 20; steps++) {
      RecordingSink to = new RecordingSink().handingOver();
      publish(1);
      Subscription worker = subscribe(2, to);
      node.scheduler.advanceMillis(VISIBILITY_MILLIS + GRACE_MILLIS - 1);
      AtomicInteger left = new AtomicInteger(steps);
      node.scheduler.runUntil(() -> left.getAndDecrement() == 0 || to.deliveries().size() > 1);

      Result<Settled> answer = node.await(node.ack(to.deliveries().getFirst()));

      node.scheduler.runReady();
      if (to.deliveries().size() > 1) {
        assertThat(answer)
            .isEqualTo(
                Result.rejected(
                    new Rejection.LeaseLost(
                        "jobs", to.deliveries().getFirst().message().id().toString())));
        node.accepted(node.ack(to.deliveries().getLast()));
      } else {
        assertThat(answer).isEqualTo(Result.accepted(Settled.APPLIED));
      }
      assertThat(node.summary("jobs").depth()).isZero();
      worker.close();
    }
  }

  /** The request needs several entries, and the replica fails before the last one. */
  @Test
  void shouldReportSuccessfulLateAcksIfTheRestOfTheRequestFails() {
    publish(40);
    Subscription worker = subscribe(40, sink);
    expire();
    List<Settlement> acks =
        sink.deliveries().stream()
            .<Settlement>map(
                each -> new Settlement.Ack(new LeasedMessage(each.message().id(), each.lease())))
            .toList();
    long index = node.store().applied().index();

    var answer = worker.settle(new SettleInput("jobs", acks, true));
    node.scheduler.runUntil(() -> node.store().applied().index() > index + 2);
    node.store().failNextWrite();

    List<Result<Settled>> results = node.accepted(answer);
    assertThat(results.getFirst()).isEqualTo(Result.accepted(Settled.APPLIED));
    assertThat(results.getLast()).isInstanceOf(Result.Rejected.class);
  }

  @Test
  void shouldAcceptALateAckWhileTheMessageWaitsForItsRetry() {
    publish(1);
    subscribe(2, sink);
    expire();
    node.scheduler.advanceMillis(FIRST_LOSS_MILLIS);
    Delivery second = sink.deliveries().getLast();
    assertThat(second.message().setbacks().losses()).isEqualTo(1);
    node.scheduler.runUntil(() -> node.summary("jobs").leased() == 0);

    assertThat(node.await(node.ack(second))).isEqualTo(Result.accepted(Settled.APPLIED));

    assertThat(node.summary("jobs").depth()).isZero();
    node.scheduler.advanceMillis(5_000);
    assertThat(sink.deliveries()).hasSize(2);
  }

  @Test
  void shouldRejectALateAckIfAnotherConsumerHasTheMessage() {
    publish(1);
    subscribe(1, sink);
    expire();
    RecordingSink other = new RecordingSink().handingOver();
    subscribe(1, other);
    node.scheduler.advanceMillis(FIRST_LOSS_MILLIS);
    assertThat(other.deliveries()).hasSize(1);

    assertThat(node.rejected(node.ack(sink.deliveries().getFirst())))
        .isInstanceOf(Rejection.LeaseLost.class);
    node.accepted(node.ack(other.deliveries().getFirst()));
  }

  // Late extensions

  /** Extensions wait in the sockets while a virtual machine is suspended. */
  @Test
  void shouldGiveWorkersTimeToExtendTheirLeasesAfterAPause() {
    publish(1);
    subscribe(10, sink);
    Delivery job = sink.deliveries().getFirst();
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + GRACE_MILLIS / 2);

    node.accepted(node.extend("jobs", job.message().id(), job.lease(), VISIBILITY_MILLIS));

    node.scheduler.advanceMillis(VISIBILITY_MILLIS - 1_000);
    assertThat(sink.deliveries()).hasSize(1);
    node.accepted(node.ack(job));
  }

  // Broken connections

  @Test
  void shouldKeepAMessageForAWorkerThatConnectsAgainAfterALongRestart() {
    publish(1);
    Subscription worker = subscribe(1, sink);
    Delivery job = sink.deliveries().getFirst();
    worker.grant(1); // Confirms that the message was sent.
    node.scheduler.runReady();
    node.crash(unsynced -> unsynced);
    node.scheduler.advanceMillis(2 * VISIBILITY_MILLIS);
    node.replaceProcess();
    node.start();
    RecordingSink other = new RecordingSink().handingOver();
    subscribe(1, other);
    node.scheduler.advanceMillis(9_000);

    node.accepted(node.extend("jobs", job.message().id(), job.lease(), VISIBILITY_MILLIS));

    node.scheduler.advanceMillis(VISIBILITY_MILLIS);
    assertThat(other.deliveries()).isEmpty();
    node.scheduler.advanceMillis(1_000 + FIRST_LOSS_MILLIS);
    assertThat(other.deliveries()).hasSize(1);
  }

  @Test
  void shouldCountALossAfterARestartOnlyForAJobThatWasClaimed() {
    publish(2);
    subscribe(2, sink);
    Delivery claimed = sink.deliveries().getFirst();
    node.accepted(node.extend("jobs", claimed.message().id(), claimed.lease(), 1));

    node.crashAndRestart();
    node.scheduler.advanceMillis(2 * VISIBILITY_MILLIS + FIRST_LOSS_MILLIS);

    RecordingSink next = new RecordingSink().handingOver();
    subscribe(2, next);
    assertThat(next.deliveries())
        .hasSize(2)
        .allMatch(
            each ->
                each.message().setbacks().losses()
                    == (each.message().id().equals(claimed.message().id()) ? 1 : 0));
  }

  @Test
  void shouldKeepAMessageForAWorkerThatConnectsAgain() {
    publish(3);
    Subscription broken = subscribe(3, sink);
    Delivery job = sink.deliveries().getFirst();
    broken.started(job.lease());
    broken.disconnected();
    RecordingSink next = new RecordingSink().handingOver();
    subscribe(10, next);
    assertThat(next.bodies()).containsExactly("job 1", "job 2");
    next.deliveries().forEach(each -> node.accepted(node.ack(each)));

    node.scheduler.advanceMillis(RECONNECT_MILLIS - 1_000);
    node.accepted(node.extend("jobs", job.message().id(), job.lease(), VISIBILITY_MILLIS));
    node.scheduler.advanceMillis(VISIBILITY_MILLIS - 1_000);

    assertThat(next.deliveries()).hasSize(2);
    node.accepted(node.ack(job));
  }

  /** Its visibility timeout is shorter than the time until it connects again. */
  @Test
  void shouldKeepAMessageThroughSeveralConnections() {
    node.accepted(node.services().admin().createQueue(new NewQueue("short", "", "", 1_000)));
    node.published("short", "job");
    SubscribeRequest request = new SubscribeRequest("short", 1, 0, AtEnd.RELEASE);
    Subscription connection = node.subscribe(request, sink);
    node.scheduler.runReady();
    Delivery job = sink.deliveries().getFirst();
    LeasedMessage leased = new LeasedMessage(job.message().id(), job.lease());
    for (int i = 0; i < 3; i++) {
      connection.disconnected();
      node.scheduler.advanceMillis(RECONNECT_MILLIS - 1_000);
      connection = node.subscribe(request, new RecordingSink().handingOver());
      assertThat(
              node.accepted(
                  connection.settle(
                      new SettleInput(
                          "short", List.of(new Settlement.Extend(leased, 1_000)), true))))
          .containsExactly(Result.accepted(Settled.APPLIED));
    }
    node.accepted(node.ack(job));
  }

  /** A job that blocks the event loop of its worker also keeps it from connecting again. */
  @Test
  void shouldCountALossAtTheDeadlineIfTheWorkerDoesNotReturn() {
    publish(2);
    Subscription broken = subscribe(3, sink);
    broken.disconnected();
    RecordingSink next = new RecordingSink().handingOver();
    subscribe(10, next);
    assertThat(next.deliveries()).hasSize(1);

    node.accepted(node.ack(next.deliveries().getFirst()));
    node.scheduler.advanceMillis(VISIBILITY_MILLIS - 100);
    assertThat(next.deliveries()).hasSize(1);

    node.scheduler.advanceMillis(200);
    assertThat(node.summary("jobs").leased()).isZero();
    node.scheduler.advanceMillis(FIRST_LOSS_MILLIS);

    assertThat(next.deliveries())
        .extracting(each -> each.message().setbacks().losses())
        .containsExactly(0, 1);
  }

  @Test
  void shouldKeepAJobThatWasClaimedOverANewConnectionWhenTheOldOneBreaks() {
    publish(2);
    Subscription old = subscribe(2, sink);
    Delivery job = sink.deliveries().getLast();
    old.started(sink.deliveries().getFirst().lease());
    node.accepted(node.extend("jobs", job.message().id(), job.lease(), 1));

    old.disconnected();
    RecordingSink next = new RecordingSink().handingOver();
    subscribe(2, next);
    assertThat(next.deliveries()).isEmpty();

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000 + FIRST_LOSS_MILLIS);
    assertThat(next.deliveries())
        .extracting(each -> each.message().setbacks().losses())
        .containsExactly(1, 1);
  }

  // Messages that wait in a worker

  /** Clients of {@code fila.v1} cannot extend leases. */
  @Test
  void shouldDeliverEachMessageOnceToASlowWorker() {
    publish(100);
    consume(sink);
    assertThat(sink.deliveries()).hasSize(100);

    for (int i = 0; i < 100; i++) {
      node.scheduler.advanceMillis(VISIBILITY_MILLIS / 2);
      node.accepted(node.ack("jobs", sink.deliveries().get(i).message().id(), LeaseId.NONE));
    }

    assertThat(sink.deliveries()).hasSize(100);
    assertThat(node.summary("jobs").depth()).isZero();
  }

  @Test
  void shouldNotWaitForAMessageThatOthersHaveOvertaken() {
    publish(10);
    consume(sink);

    for (int i = 1; i < 10; i++) {
      node.scheduler.advanceMillis(VISIBILITY_MILLIS / 10);
      node.accepted(node.ack("jobs", sink.deliveries().get(i).message().id(), LeaseId.NONE));
    }

    node.scheduler.advanceMillis(VISIBILITY_MILLIS / 2);
    assertThat(sink.deliveries()).hasSize(11);
    assertThat(sink.deliveries().getLast().message().attempts()).isEqualTo(1);
  }

  @Test
  void shouldNotSendEverythingToTheFirstWorker() {
    publish(250);
    consume(sink);
    assertThat(sink.deliveries()).hasSize(100);

    RecordingSink other = new RecordingSink().handingOver();
    consume(other);

    assertThat(other.deliveries()).hasSize(100);
  }

  @Test
  void shouldSendLessAheadToASlowWorkerAndMoreToAFastOne() {
    publish(500);
    consume(sink);
    for (int i = 0; i < 100; i++) {
      node.accepted(node.ack("jobs", sink.deliveries().get(i).message().id(), LeaseId.NONE));
      node.scheduler.runReady();
    }
    assertThat(node.summary("jobs").leased()).isEqualTo(200);

    for (int i = 100; i < 300; i++) {
      node.scheduler.advanceMillis(VISIBILITY_MILLIS / 10);
      node.accepted(node.ack("jobs", sink.deliveries().get(i).message().id(), LeaseId.NONE));
      node.scheduler.runReady();
    }
    assertThat(node.summary("jobs").leased()).isBetween(10L, 20L);
  }

  /** Its first message has failed, but it has never started the others. */
  @Test
  void shouldSendOneMessageAtATimeToAWorkerThatHangs() {
    publish(110);
    consume(sink);

    expire();
    expire();

    assertThat(node.summary("jobs").leased()).isOne();
  }

  /** A worker that takes longer than its lease, and does not extend it. */
  @Test
  void shouldCountEachExpiredLeaseOfASlowWorkerAsALoss() {
    publish(1);
    Subscription subscription = subscribe(10, sink);
    for (int losses = 0; losses < 3; losses++) {
      Delivery job = sink.deliveries().getLast();
      assertThat(job.message().attempts()).isZero();
      assertThat(job.message().setbacks().losses()).isEqualTo(losses);
      subscription.started(job.lease());
      node.scheduler.runUntil(() -> !sink.deliveries().getLast().equals(job));
    }
    assertThat(sink.deliveries()).hasSize(4);
  }

  /** A worker that swallows its exceptions, and neither acks nor nacks. */
  @Test
  void shouldCountEachExpiredAttemptOfAWorkerThatReportsNothing() {
    publish(1);
    consume(sink);

    node.scheduler.advanceMillis(4 * (VISIBILITY_MILLIS + 10_000));

    assertThat(sink.deliveries())
        .extracting(each -> each.message().attempts())
        .startsWith(0, 1, 2, 3);
  }

  /** Otherwise, messages would stay with a worker that does not read them. */
  @Test
  void shouldGiveMessagesToOthersThatWereNeverSent() {
    publish(10);
    sink.setRoom(1);
    consume(sink);
    RecordingSink other = new RecordingSink().handingOver();
    node.scheduler.advanceMillis(VISIBILITY_MILLIS / 2);
    node.accepted(node.ack(sink.deliveries().getFirst()));
    node.scheduler.advanceMillis(VISIBILITY_MILLIS / 2);
    consume(other);

    node.scheduler.advanceMillis(2 * GRACE_MILLIS);

    assertThat(other.deliveries()).isNotEmpty().allMatch(each -> each.message().attempts() == 0);
  }

  // Stopped jobs

  @Test
  void shouldEndAStoppedJobInTimeDespiteALongExtensionAndARestart() {
    publish(1);
    subscribe(1, sink);
    Delivery job = sink.deliveries().getFirst();
    MessageId id = job.message().id();
    assertThat(node.accepted(node.extend("jobs", id, job.lease(), 3_600_000)))
        .isEqualTo(Settled.APPLIED);
    node.accepted(node.services().maintenance().stopJob("jobs", id, /* isDropped= */ false));

    node.scheduler.advanceMillis(25_000);
    assertThat(node.accepted(node.extend("jobs", id, job.lease(), 3_600_000)))
        .isEqualTo(Settled.CANCELLED);
    node.crashAndRestart();
    RecordingSink next = new RecordingSink().handingOver();
    subscribe(1, next);
    node.scheduler.advanceMillis(4_000);
    assertThat(next.deliveries()).isEmpty();

    node.scheduler.advanceMillis(1_100);
    assertThat(next.deliveries()).extracting(each -> each.message().attempts()).containsExactly(1);
    assertThat(node.telemetry.sums())
        .containsEntry("jobs STOPPED", 1L)
        .containsEntry("jobs EXPIRED", 1L);
  }

  /** The broker extends the leases of such a worker, which is never notified of a stop. */
  @Test
  void shouldNotBlameOtherMessagesOfAFilaWorkerWhenAStoppedOneEnds() {
    publish(4);
    consume(sink);
    List<Delivery> jobs = List.copyOf(sink.deliveries());
    node.accepted(
        node.services()
            .maintenance()
            .stopJob("jobs", jobs.get(3).message().id(), /* isDropped= */ true));
    node.scheduler.advanceMillis(VISIBILITY_MILLIS / 2);
    node.accepted(node.ack(jobs.getFirst()));

    node.scheduler.advanceMillis(VISIBILITY_MILLIS / 2 + 100);
    assertThat(node.summary("jobs").depth()).isEqualTo(2);

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 5_000);
    assertThat(sink.deliveries())
        .filteredOn(each -> each.message().id().equals(jobs.get(2).message().id()))
        .as("the worker hangs in the second job, and never starts the third")
        .extracting(each -> each.message().attempts())
        .containsExactly(0, 0);
  }

  // Retries

  @Test
  void shouldRetryAtOnceAndThenWaitLongerAndLonger() {
    publish(1);
    subscribe(100, sink);
    for (int attempt = 0; attempt < 6; attempt++) {
      Delivery failed = sink.deliveries().getLast();
      node.accepted(node.nack("jobs", failed.message().id(), failed.lease(), "database is down"));
      long delay = attempt == 0 ? 0 : 1_000L << (attempt - 1);
      node.scheduler.advanceMillis(delay * 3 / 4 - 1);
      assertThat(sink.deliveries()).hasSize(attempt == 0 ? 2 : attempt + 1);
      node.scheduler.advanceMillis(delay / 4 + 2);
      assertThat(sink.deliveries()).hasSize(attempt + 2);
    }
  }

  /** With the default number of attempts. */
  @Test
  void shouldNotDeadLetterMessagesThatFailForAnHour() {
    publish(1);
    subscribe(100, sink);
    int failed = 0;
    for (int second = 0; second < 3_600; second++) {
      for (Delivery job : sink.deliveries().subList(failed, sink.deliveries().size())) {
        node.accepted(node.nack("jobs", job.message().id(), job.lease(), "database is down"));
        failed++;
      }
      node.scheduler.advanceMillis(1_000);
    }

    assertThat(node.summary("jobs").depth()).isOne();
    assertThat(failed).isGreaterThan(10);
  }

  private void expire() {
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + GRACE_MILLIS + 100);
  }

  private void publish(int count) {
    for (int from = 0; from < count; from += 100) {
      List<String> bodies =
          IntStream.range(from, Math.min(count, from + 100)).mapToObj(i -> "job " + i).toList();
      node.accepted(node.publishAll("jobs", 1, bodies.toArray(String[]::new)));
    }
  }

  /** Consumes like a client of {@code fila.v1}. */
  private void consume(RecordingSink to) {
    node.consume("jobs", 64, to);
    node.scheduler.runReady();
  }

  private Subscription subscribe(long credit, RecordingSink to) {
    Subscription subscription =
        node.subscribe(new SubscribeRequest("jobs", credit, 0, AtEnd.RELEASE), to);
    node.scheduler.runReady();
    return subscription;
  }
}
