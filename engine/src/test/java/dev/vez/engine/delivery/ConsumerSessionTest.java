package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.group.InternalCommand;
import dev.vez.engine.group.LeaderTask;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which command a consumer session proposes, and when. */
class ConsumerSessionTest {

  private static final QueueId QUEUE = new QueueId(4, 0);
  private static final ConsumerId ID = new ConsumerId(2, 1);

  private final ArrayDeque<InternalCommand> proposed = new ArrayDeque<>();
  private final List<Runnable> ends = new ArrayList<>();
  private Consumer<LeaderTask> groupThread = LeaderTask::run;
  private Executor deliveryThread = Runnable::run;
  private final ConsumerSessionRegistry consumers =
      new ConsumerSessionRegistry(
          2,
          new VirtualScheduler().process(),
          proposed::add,
          task -> groupThread.accept(task),
          task -> deliveryThread.execute(task),
          _ -> {},
          new ReturnedMessages());
  private final RecordingSink sink = new RecordingSink();
  private CompletableFuture<Result<Subscription>> result = new CompletableFuture<>();

  @BeforeEach
  void attach() {
    result = subscribe();
  }

  @Test
  void shouldAttachWithAWindowOfCredit() {
    assertThat(nextCommand()).isEqualTo(new AttachConsumer(QUEUE, ID, 4));

    applied(new AttachConsumer.Attached());

    assertThat(result.join()).isInstanceOf(Result.Accepted.class);
    assertThat(proposed).isEmpty();
  }

  @Test
  void shouldSayThatTheQueueIsGone() {
    applied(new CommandOutcome.QueueNotFound());

    assertThat(result.join()).isEqualTo(Result.rejected(new Rejection.QueueNotFound("orders")));
    assertThat(consumers.find(ID)).isNull();
    assertThat(sink.end()).isNull();
  }

  @Test
  void shouldProposeNothingMoreOnceItsEndIsCertain() {
    // The end waits behind other deliveries.
    deliveryThread = ends::add;

    applied(new CommandOutcome.QueueNotFound());

    assertThat(ends).hasSize(1);
    assertThat(proposed).isEmpty();
  }

  @Test
  void shouldHaveOneCommandOnItsWayAndGrantWhatCameMeanwhileNext() {
    Subscription subscription = attached();
    handOver(subscription, 1, 2);
    assertThat(proposed).hasSize(1);
    assertThat(nextCommand()).isEqualTo(new GrantCredit(QUEUE, ID, 6, lease(2)));
    handOver(subscription, 3, 4);
    assertThat(proposed).hasSize(1);

    applied(new GrantCredit.Granted(6));

    assertThat(nextCommand()).isEqualTo(new GrantCredit(QUEUE, ID, 8, lease(4)));
  }

  @Test
  void shouldGrantWhatIsTrueWhenALostCommandIsProposedAgain() {
    Subscription subscription = attached();
    handOver(subscription, 1, 2);
    assertThat(nextCommand()).isEqualTo(new GrantCredit(QUEUE, ID, 6, lease(2)));

    handOver(subscription, 3, 3);

    assertThat(nextCommand()).isEqualTo(new GrantCredit(QUEUE, ID, 7, lease(3)));
  }

  @Test
  void shouldDetachOnceWithItsMarkAfterWhatIsOnItsWay() {
    Subscription subscription = attached();
    handOver(subscription, 1, 3);

    subscription.close();
    subscription.close();
    subscription.sent(lease(4), 1);
    assertThat(proposed).hasSize(1);
    assertThat(nextCommand()).isEqualTo(new DetachConsumer(QUEUE, ID, lease(3)));
    applied(new DetachConsumer.Detached(0));

    assertThat(proposed).isEmpty();
    assertThat(consumers.find(ID)).isNull();
  }

  /** If a node fails, another thread may report what was in transit before the last answer. */
  @Test
  void shouldNotReturnSentMessagesIfAnEarlierReportComesLate() {
    Subscription subscription = attached();
    subscription.sent(lease(3), 1);
    subscription.sent(lease(2), 2);

    subscription.close();
    applied(new GrantCredit.Granted(7));

    assertThat(nextCommand()).isEqualTo(new DetachConsumer(QUEUE, ID, lease(3)));
  }

  @Test
  void shouldDetachAfterAGrantThatIsOnItsWay() {
    Subscription subscription = attached();
    handOver(subscription, 1, 2);
    assertThat(nextCommand()).isInstanceOf(GrantCredit.class);
    subscription.close();

    applied(new GrantCredit.Granted(6));

    assertThat(nextCommand()).isEqualTo(new DetachConsumer(QUEUE, ID, lease(2)));
  }

  @Test
  void shouldDetachWhatWasDismissedWhileItWasAttaching() {
    consumers.dismissAllLater(new Rejection.Draining());
    assertThat(result.join()).isEqualTo(Result.rejected(new Rejection.Draining()));

    applied(new AttachConsumer.Attached());

    assertThat(nextCommand()).isEqualTo(new DetachConsumer(QUEUE, ID, LeaseId.NONE));
    assertThat(sink.end()).isNull();
  }

  @Test
  void shouldEndWithTheTerm() {
    Subscription subscription = attached();
    handOver(subscription, 1, 2);

    proposed.clear();
    consumers.terminateAll(new Rejection.LeaderAt("other"));
    handOver(subscription, 3, 4);

    assertThat(sink.end()).isEqualTo(new Rejection.LeaderAt("other"));
    assertThat(proposed).isEmpty();
    assertThat(consumers.find(ID)).isNull();
  }

  @Test
  void shouldEndWhenTheGroupNoLongerKnowsTheConsumer() {
    Subscription subscription = attached();
    handOver(subscription, 1, 2);
    nextCommand();

    applied(new GrantCredit.ConsumerNotFound());

    assertThat(sink.end()).isEqualTo(new Rejection.LeaderUnknown());
    assertThat(proposed).isEmpty();
  }

  @Test
  void shouldAcceptOnlyWhenTheAttachIsDurable() {
    InternalCommand attach = proposed.remove();

    attach.applied(new AttachConsumer.Attached());
    assertThat(result).isNotDone();
    attach.durable(new AttachConsumer.Attached());

    assertThat(result).isDone();
  }

  @Test
  void shouldAnswerAConsumerWhoseRejectionNeverBecomesDurable() {
    proposed.remove().applied(new CommandOutcome.QueueNotFound());

    consumers.terminateAll(new Rejection.LeaderUnknown());

    assertThat(result).isCompletedWithValue(Result.rejected(new Rejection.LeaderUnknown()));
  }

  @Test
  void shouldRejectAConsumerThatReachesTheGroupThreadAfterTheTerm() {
    attached();
    List<LeaderTask> tasks = holdTasks();
    CompletableFuture<Result<Subscription>> late = subscribe();

    consumers.terminateAll(new Rejection.LeaderUnknown());
    tasks.forEach(LeaderTask::run);

    assertThat(late).isCompletedWithValue(Result.rejected(new Rejection.LeaderUnknown()));
    assertThat(proposed).isEmpty();
  }

  @Test
  void shouldWakeTheGroupThreadOnlyOnceForEachRaise() {
    Subscription subscription = attached();
    List<LeaderTask> tasks = holdTasks();

    handOver(subscription, 1, 1);
    assertThat(tasks).isEmpty();
    handOver(subscription, 2, 3);
    assertThat(proposed).isEmpty();
    tasks.removeFirst().run();
    handOver(subscription, 4, 4);

    assertThat(tasks).isEmpty();
    assertThat(nextCommand()).isEqualTo(new GrantCredit(QUEUE, ID, 8, lease(4)));
  }

  /** The transport does not limit settlements that are rejected at once. */
  @Test
  void shouldNotQueueSettlementsForTheGroupThread() {
    Subscription subscription = attached();
    List<LeaderTask> tasks = holdTasks();
    LeasedMessage message = new LeasedMessage(new MessageId(1, 1), lease(1));

    var _ =
        subscription.settle(
            new SettleInput("orders", List.of(new Settlement.Extend(message, -1)), true));

    assertThat(tasks).isEmpty();
  }

  /** The transport may be in the middle of a response when the node ends the subscription. */
  @Test
  void shouldNotReturnWhatWasSentBeforeTheGroupThreadLearnedOfTheEnd() {
    Subscription subscription = attached();
    List<LeaderTask> tasks = holdTasks();

    subscription.disconnected();
    subscription.sent(lease(1), 1);
    tasks.forEach(LeaderTask::run);

    assertThat(nextCommand()).isEqualTo(new DetachConsumer(QUEUE, ID, lease(1)));
  }

  @Test
  void shouldTakeEachLeaseOnceAndInOrder() {
    attached();
    ConsumerOutput output = session().subscription().output();

    assertThat(output.advanceTo(lease(5))).isTrue();
    assertThat(output.advanceTo(lease(5))).isFalse();
    assertThat(output.advanceTo(lease(4))).isFalse();
    assertThat(output.advanceTo(lease(6))).isTrue();
  }

  @Test
  void shouldDetachAGhostOnce() {
    attached();
    ConsumerId ghost = new ConsumerId(2, 99);

    consumers.detachUnknown(QUEUE, ghost);
    consumers.detachUnknown(QUEUE, ghost);
    assertThat(proposed).hasSize(1);
    assertThat(nextCommand()).isEqualTo(new DetachConsumer(QUEUE, ghost, LeaseId.NONE));
    applied(new DetachConsumer.Detached(1));
    consumers.detachUnknown(QUEUE, ghost);

    assertThat(proposed).hasSize(1);
  }

  private CompletableFuture<Result<Subscription>> subscribe() {
    return consumers
        .attach(
            QUEUE,
            new SubscribeRequest("orders", 4, 0, SubscribeRequest.AtEnd.KEEP),
            0,
            sink,
            _ -> new CompletableFuture<>())
        .toCompletableFuture();
  }

  private List<LeaderTask> holdTasks() {
    List<LeaderTask> tasks = new ArrayList<>();
    groupThread = tasks::add;
    return tasks;
  }

  private Subscription attached() {
    nextCommand();
    applied(new AttachConsumer.Attached());
    return switch (result.join()) {
      case Result.Accepted<Subscription>(var subscription) -> subscription;
      case Result.Rejected<Subscription>(var reason) -> throw new AssertionError(reason);
    };
  }

  private ConsumerSession session() {
    ConsumerSession session = consumers.find(ID);
    if (session == null) {
      throw new AssertionError("Expected a session");
    }
    return session;
  }

  private Command nextCommand() {
    InternalCommand next = proposed.element();
    next.prepare();
    return next.command();
  }

  private void applied(CommandOutcome outcome) {
    InternalCommand command = proposed.remove();
    command.applied(outcome);
    command.durable(outcome);
  }

  private static void handOver(Subscription subscription, int from, int to) {
    for (int i = from; i <= to; i++) {
      subscription.sent(lease(i), 1);
      subscription.grant(1);
    }
  }

  private static LeaseId lease(int index) {
    return new LeaseId(index, 0);
  }
}
