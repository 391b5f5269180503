package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.queue.stats.DeliveryStatus.TenantStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.queue.stats.FlowWait;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.queue.stats.LongestWaits;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LaneTimerRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Turns, order and limits within a tenant. */
class LanesTest {
  private static final String ACME = "acme";

  /** Each entry delivers and moves at most two messages. */
  private static final GroupSettings SMALL_STEPS =
      new GroupSettings(1, 1_000, 1_000, 2, 2, 2, 0, 1_000);

  private GroupFixture group = GroupFixture.withDeadLetters();
  private final Map<MessageId, String> labels = new HashMap<>();

  @Test
  void shouldLetLanesTakeTurnsBehindMessagesWithoutALane() {
    publish("a1", "a2", "a3", "b1", "b2", "-1");

    group.attach(10);

    assertThat(delivered()).containsExactly("-1", "a1", "b1", "a2", "b2", "a3");
  }

  @Test
  void shouldKeepTheTurnOfATenantWithOneLane() {
    group = GroupFixture.withDeadLetters(new GroupSettings(3, 100, 100, 100, 100, 100, 0, 1_000));
    publish("a1", "a2", "a3", "a4");
    assertThat(labelsOfFlow()).containsExactly("a1");
    group.apply(group.publishMany("zenith", 1, 3));

    group.attach(7);

    assertThat(group.takeDeliveredKeys())
        .containsExactly(ACME, ACME, ACME, "zenith", "zenith", "zenith", ACME);
  }

  @Test
  void shouldNeitherReadNorWriteLanesForAQueueWithout() {
    group.set(QUEUE, Setting.PER_LANE_CONCURRENCY, 1);
    group.attach(10);

    List<Mutation> written = new ArrayList<>(publish("-1", "-2").mutations());
    List<Deliver> jobs = group.takeDelivered();
    jobs.forEach(job -> written.addAll(group.apply(ack(job)).mutations()));

    assertThat(jobs).hasSize(2);
    assertThat(group.store.laneReads).isZero();
    assertThat(written)
        .noneMatch(
            each ->
                each instanceof Mutation.Put(var record, _)
                    && record.key() instanceof RecordKey.OfLanes);
  }

  @Test
  void shouldRetryInOrderAndHoldBackOnlyThatLane() {
    inOrder();
    publish("a1", "a2", "b1", "b2");
    group.attach(10);
    List<Deliver> first = group.takeDelivered();

    group.apply(nack(first.get(0), new NackVerdict.Retry(5_000)), ack(first.get(1)));
    assertThat(delivered()).containsExactly("b2");
    assertThat(status("a").reason()).isEqualTo(WaitReason.LANE_PAUSED);
    assertThat(status("a").waitMicros()).isEqualTo(5 * SECOND);

    group.tickAfter(5 * SECOND);
    assertThat(delivered()).containsExactly("a1");
  }

  @Test
  void shouldSendARetryToTheEndOfItsLaneWithoutKeepOrder() {
    group.set(QUEUE, Setting.PER_LANE_CONCURRENCY, 1);
    publish("a1", "a2");
    group.attach(10);

    group.apply(nack(only()));

    assertThat(delivered()).containsExactly("a2");
    assertThat(status("a").reason()).isEqualTo(WaitReason.LANE_CONCURRENCY);
  }

  @Test
  void shouldFreeTheLaneOfADeadLetterAndRejoinItAfterARedrive() {
    inOrder();
    group.set(DEAD_LETTERS, Setting.PER_LANE_CONCURRENCY, 1);
    publish("a1", "a2", "a3");
    group.attach(10);
    group.apply(nack(only(), new NackVerdict.DeadLetter()));
    group.apply(nack(only(), new NackVerdict.DeadLetter()));
    Deliver third = only();

    assertThat(group.waiting(DEAD_LETTERS))
        .extracting(each -> each.message().lane())
        .containsOnly(new LaneRef("a", MessagePosition.NONE))
        .hasSize(2);
    assertThat(peek(DEAD_LETTERS, "a")).containsExactly("a1", "a2");
    assertThat(peek(DEAD_LETTERS, "b")).isEmpty();

    group.apply(new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 0, null, null, 0)));
    group.tickAfter(1);
    assertThat(delivered()).isEmpty();
    group.apply(ack(third));
    assertThat(delivered()).containsExactly("a1");
  }

  @Test
  void shouldDelayNoOtherLaneWhileOneIsPausedForTenMinutes() {
    publish("a1", "a2", "a3", "b1", "b2");
    ConsumerId consumer = group.attach(1);
    Deliver refused = only();

    group.apply(
        nack(refused, new NackVerdict.Pause(600_000, null)),
        group.grant(consumer, 100, LeaseId.NONE));
    List<Deliver> others = group.takeDelivered();
    assertThat(labelsOf(others)).containsExactly("b1", "b2");
    others.forEach(job -> group.apply(ack(job)));
    assertThat(group.counts().pending()).isEqualTo(3);
    assertThat(group.machine.queries().deliveryStatus(QUEUE, null, 10).orElseThrow().tenants())
        .extracting(TenantStatus::reason, TenantStatus::pending)
        .containsExactly(tuple(WaitReason.LANES, 3L));

    assertThat(group.machine.queries().longestWaiting(QUEUE, 10).orElseThrow().tenants())
        .extracting(TenantStatus::sinceMillis)
        .containsExactly(refused.message().publishedAtMillis());

    group.tickAfter(600 * SECOND - 1);
    assertThat(delivered()).isEmpty();
    group.tickAfter(1);
    assertThat(delivered()).containsExactly("a1", "a2", "a3");
  }

  @Test
  void shouldPauseOnlyTheLaneIfAScriptNamesALimitOfOtherMessages() {
    publish("a1", "a2", "b1");
    ConsumerId consumer = group.attach(1);

    group.apply(
        nack(only(), new NackVerdict.Pause(600_000, "foreign")),
        group.grant(consumer, 100, LeaseId.NONE));

    assertThat(delivered()).containsExactly("b1");
    assertThat(status("a").reason()).isEqualTo(WaitReason.LANE_PAUSED);
  }

  @Test
  void shouldReportTheOldestBlockedLaneOfATenantWithOtherWork() {
    group = GroupFixture.withDeadLetters(GroupSettings.DEFAULT, /* isReopening= */ false);
    group.apply(pause("a", 60_000), pause("b", 30_000));
    group.apply(publishTo(since("b1", 100), since("a1", 200), since("c1", 300)));
    assertThat(blockedLanes())
        .extracting(TenantStatus::sinceMillis, TenantStatus::waitMicros)
        .containsExactly(tuple(100L, 30 * SECOND));

    group.apply(pause("b", 0));
    assertThat(blockedLanes()).isEmpty();

    publish("a2");
    assertThat(blockedLanes()).extracting(TenantStatus::sinceMillis).containsExactly(200L);

    group.apply(new StartSweep(QUEUE, new SweepTask.Purge(ACME, Long.MAX_VALUE, false, "a")));
    IntStream.range(0, 3).forEach(_ -> group.tickAfter(1));
    assertThat(blockedLanes()).isEmpty();
  }

  private List<TenantStatus> blockedLanes() {
    return group.machine.queries().condition(QUEUE, null, 0).orElseThrow().tenants().stream()
        .filter(tenant -> tenant.reason() == WaitReason.LANES)
        .toList();
  }

  @Test
  void shouldReportTheWaitOfATenantWhoseLanesAreAllBlocked() {
    inOrder();
    group.attach(10);
    group.apply(publishTo(since("b1", 100), since("b2", 200), since("b3", 500)));
    Deliver first = only();
    group.apply(publishTo(since("a1", 300), since("a2", 400)));
    Deliver other = only();
    assertWaitsSince(group.machine, 200);
    assertWaitsSince(QueueStateMachine.recover(group.store, 1 << 20), 200);

    group.apply(ack(first));
    group.apply(ack(only()));
    assertWaitsSince(group.machine, 400);

    group.apply(ack(other));
    assertThat(group.machine.queries().longestWaits().overall()).isEmpty();
    assertThat(group.machine.queries().flows(QUEUE, 10)).isEmpty();
  }

  private static void assertWaitsSince(QueueStateMachine machine, long millis) {
    QueueQueries queries = machine.queries();
    FlowWait wait = new FlowWait(QUEUE, ACME, millis);
    assertThat(queries.longestWaits()).isEqualTo(new LongestWaits(List.of(wait), List.of(wait)));
    assertThat(queries.flows(QUEUE, 10)).extracting(FlowCounts::tenant).containsExactly(ACME);
    assertThat(
            List.of(
                queries.longestWaiting(QUEUE, 10).orElseThrow().tenants(),
                queries.deliveryStatus(QUEUE, ACME, 1).orElseThrow().tenants(),
                queries.conditions(queries.longestWaits(), 0).stream()
                    .flatMap(each -> each.tenants().stream())
                    .toList()))
        .allSatisfy(
            tenants ->
                assertThat(tenants)
                    .extracting(TenantStatus::reason, TenantStatus::sinceMillis)
                    .containsExactly(tuple(WaitReason.LANES, millis)));
  }

  @Test
  void shouldPauseALaneBeforeItExistsAndResumeIt() {
    group.attach(10);
    group.apply(pause("a", 60_000));
    publish("a1", "b1");
    assertThat(delivered()).containsExactly("b1");

    group.apply(pause("a", 0));

    assertThat(delivered()).containsExactly("a1");
    assertThat(group.store.all(LaneTimerRecord.class)).isEmpty();
  }

  @Test
  void shouldRejectAPauseThatNeedsAnotherFlowAtTheLimit() {
    publish("a1");

    assertThat(group.outcome(new PauseDeliveries(QUEUE, "other", "a", 1_000, 1)))
        .isEqualTo(new PauseDeliveries.TooManyTenants());
    assertThat(group.outcome(new PauseDeliveries(new QueueId(9, 9), ACME, "a", 1_000, 1)))
        .isEqualTo(new CommandOutcome.QueueNotFound());
    assertThat(group.store.all(LaneRecord.class)).hasSize(1);
  }

  @Test
  void shouldLimitTheRateOfSingleMessagesAndThenForgetTheLane() {
    group.set(QUEUE, Setting.PER_LANE_RATE, 500_000);
    group.attach(10);
    publish("a1");
    group.apply(ack(only()));

    publish("a2");
    assertThat(status("a").reason()).isEqualTo(WaitReason.LANE_RATE);
    group.tickAfter(2 * SECOND - 1);
    assertThat(delivered()).isEmpty();
    group.tickAfter(1);
    group.apply(ack(only()));

    group.tickAfter(2 * SECOND);
    assertThat(group.store.all(LaneRecord.class)).isEmpty();
    assertThat(group.store.all(LaneTimerRecord.class)).isEmpty();
    assertThat(group.store.all(FlowRecord.class)).isEmpty();
  }

  @Test
  void shouldDeliverAReleasedMessageBeforeTheFront() {
    publish("a1", "a2");
    ConsumerId consumer = group.attach(1);
    Deliver job = only();

    group.apply(
        new ReleaseLeases(QUEUE, List.of(new LeasedMessage(job.message().id(), job.lease()))));
    assertThat(labelsOfFlow()).as("the front").containsExactly("a2");
    assertThat(peek(QUEUE, "a")).containsExactly("a1", "a2");
    group.apply(group.grant(consumer, 10, LeaseId.NONE));

    assertThat(delivered()).containsExactly("a1", "a2");
  }

  @Test
  void shouldAdvanceWhenTheFrontIsCancelledOrExpires() {
    group.apply(
        publishTo(
            named("a1", "first"),
            message("a2").with(new Publication.Message(0, 1_000, "", 0)),
            message("a3"),
            message("a4")));

    group.apply(CancelMessages.ofKeys(QUEUE, List.of("first")));
    assertThat(labelsOfFlow()).containsExactly("a2");
    group.tickAfter(SECOND);

    assertThat(labelsOfFlow()).containsExactly("a3");
  }

  @Test
  void shouldKeepThePositionOfAReplacementOnlyInTheSameLane() {
    group.apply(
        publishTo(
            named("a1", "front"),
            named("a2", "second"),
            named("a3", "moves"),
            message("a4"),
            message("b1")));

    group.apply(publishTo(named("a5", "front"), named("a6", "second"), named("b2", "moves")));

    assertThat(labelsOfFlow()).containsExactly("a5", "b1");
    assertThat(peek(QUEUE, "a")).containsExactly("a5", "a6", "a4");
    assertThat(peek(QUEUE, "b")).containsExactly("b1", "b2");
    assertThat(group.machine.queries().message(QUEUE, "second").orElseThrow().messages())
        .extracting(each -> labelOf(each.message()))
        .containsExactly("a6");
  }

  @Test
  void shouldCountLanesInTheBacklogOfTheTenant() {
    group.applyChange(
        new CatalogueChange.SetTenantSettings(
            QUEUE, List.of(new CatalogueChange.TenantValue(ACME, Setting.BACKLOG, 2))));

    assertThat(publish("a1", "a2", "a3").outcomes().getFirst().toString())
        .containsOnlyOnce("BacklogFull");
    group.apply(pause("a", 60_000));
    group.attach(10);
    assertThat(labelsOfFlow()).isEmpty();
    assertThat(publish("-1").outcomes().getFirst().toString()).contains("BacklogFull");
    assertThat(group.machine.queries().isDrained(QUEUE)).isFalse();
  }

  @Test
  void shouldListEachMessageOnceInPagesOfAnySize() {
    publish("a1", "a2", "a3", "b1", "c1", "c2", "-1");

    for (int size = 1; size <= 8; size++) {
      List<MessageView> found = new ArrayList<>();
      for (MessageCursor next = MessageCursor.START; next != null; ) {
        MessagePage page =
            group
                .machine
                .queries()
                .messages(QUEUE, MessageState.PENDING, null, next, size)
                .orElseThrow();
        assertThat(page.messages()).hasSizeLessThanOrEqualTo(size);
        found.addAll(page.messages());
        next = page.next();
      }
      assertThat(found)
          .extracting(each -> labelOf(each.message()))
          .containsExactly("-1", "a1", "b1", "c1", "a2", "a3", "c2");
    }
  }

  @Test
  void shouldPurgeOneLaneButNotWhatArrivesLater() {
    group = GroupFixture.withDeadLetters(SMALL_STEPS);
    publish("a1", "a2", "a3", "a4", "a5", "b1", "-1");
    group.apply(
        publishTo(
            message("a6").with(new Publication.Message(60_000, 0, "", 0)),
            message("b2").with(new Publication.Message(60_000, 0, "", 0))));

    group.apply(new StartSweep(QUEUE, new SweepTask.Purge(ACME, Long.MAX_VALUE, false, "a")));
    publish("a7");
    IntStream.range(0, 10).forEach(_ -> group.tickAfter(1));

    assertThat(labelsOfFlow()).containsExactly("-1", "b1", "a7");
    assertThat(group.counts().pending()).isEqualTo(3);
    assertThat(group.counts().delayed()).isOne();
  }

  @Test
  void shouldStartNoMessageOfACancelledTenant() {
    group = GroupFixture.withDeadLetters(SMALL_STEPS);
    publish("a1", "a2", "a3", "a4", "a5", "b1", "b2", "b3");
    assertThat(labelsOfFlow()).containsExactly("a1", "b1");

    group.apply(new StartSweep(QUEUE, SweepTask.Purge.cancelling(ACME)), publishTo(message("a6")));
    group.attach(100);
    IntStream.range(0, 10).forEach(_ -> group.tickAfter(1));

    assertThat(delivered()).containsExactly("a6");
    assertThat(group.counts().pending()).isZero();
  }

  @Test
  void shouldListLanesInPages() {
    publish("a1", "a2", "b1", "c1");

    LanePage first = group.machine.queries().lanes(QUEUE, ACME, "", "", 2, 0, 3_000).orElseThrow();

    assertThat(first)
        .isEqualTo(
            new LanePage(
                List.of(
                    new LanePage.Status("a", 2, 0, WaitReason.TURN, 0, 2_000, false, 0),
                    new LanePage.Status("b", 1, 0, WaitReason.TURN, 0, 2_000, false, 0)),
                "c",
                3));
    assertThat(
            group
                .machine
                .queries()
                .lanes(QUEUE, ACME, "", first.next(), 2, 0, 0)
                .orElseThrow()
                .lanes())
        .extracting(LanePage.Status::name)
        .containsExactly("c");
  }

  @Test
  void shouldWantAsManyWorkersAsTheLanesAllow() {
    publish("a1", "a2", "a3", "a4", "b1", "b2", "b3");
    assertThat(group.machine.queries().load(QUEUE, 0).workersWanted()).isEqualTo(7);

    group.set(QUEUE, Setting.PER_LANE_CONCURRENCY, 2);
    assertThat(group.machine.queries().load(QUEUE, 0).workersWanted()).isEqualTo(4);
  }

  @Test
  void shouldDeleteAQueueWhoseLanesTheSameEntryHasChanged() {
    publish("a1", "a2");
    group.apply(pause("c", 1_000));
    assertThat(group.store.all(LaneMessageRecord.class)).hasSize(1);
    assertThat(group.store.all(LaneTimerRecord.class)).hasSize(1);

    group.apply(
        publishTo(message("a3")),
        pause("b", 1_000),
        DirectChange.of(new CatalogueChange.DeleteQueue(QUEUE)));

    assertThat(group.store.all(LaneRecord.class)).isEmpty();
    assertThat(group.store.all(LaneMessageRecord.class)).isEmpty();
    assertThat(group.store.all(LaneTimerRecord.class)).isEmpty();
  }

  private void inOrder() {
    group.set(QUEUE, Setting.PER_LANE_CONCURRENCY, 1);
    group.set(QUEUE, Setting.KEEP_ORDER, true);
  }

  /** Creates a message whose lane is the first character of its label; {@code -} for none. */
  private NewMessage message(String label) {
    NewMessage message = group.message(ACME, 1);
    labels.put(message.id(), label);
    return message.inLane(label.startsWith("-") ? "" : label.substring(0, 1));
  }

  private NewMessage since(String label, long publishedAtMillis) {
    NewMessage message = message(label);
    return new NewMessage(
            message.id(), ACME, 1, List.of(), List.of(), publishedAtMillis, message.payload(), "")
        .inLane(label.substring(0, 1));
  }

  private NewMessage named(String label, String name) {
    return message(label).with(new Publication.Message(0, 0, name, 0));
  }

  private static PublishMessages publishTo(NewMessage... messages) {
    return new PublishMessages(QUEUE, List.of(messages));
  }

  private ApplyResult publish(String... all) {
    return group.apply(new PublishMessages(QUEUE, Stream.of(all).map(this::message).toList()));
  }

  private static PauseDeliveries pause(String lane, long millis) {
    return new PauseDeliveries(QUEUE, ACME, lane, millis, PublishMessages.UNLIMITED);
  }

  private Deliver only() {
    List<Deliver> jobs = group.takeDelivered();
    assertThat(jobs).hasSize(1);
    return jobs.getFirst();
  }

  private List<String> delivered() {
    return labelsOf(group.takeDelivered());
  }

  private List<String> labelsOf(List<Deliver> jobs) {
    return jobs.stream().map(job -> labelOf(job.message())).toList();
  }

  private List<String> labelsOfFlow() {
    return group.waiting(QUEUE).stream().map(each -> labelOf(each.message())).toList();
  }

  private List<String> peek(QueueId queue, String lane) {
    return group
        .machine
        .queries()
        .messagesOfLane(queue, MessageState.PENDING, ACME, lane, MessageCursor.START, 100)
        .orElseThrow()
        .messages()
        .stream()
        .map(each -> labelOf(each.message()))
        .toList();
  }

  private String labelOf(MessageMetadata message) {
    return Objects.requireNonNull(labels.get(message.id()));
  }

  private LanePage.Status status(String lane) {
    return group
        .machine
        .queries()
        .lanes(QUEUE, ACME, lane, "", 1, 0, 0)
        .orElseThrow()
        .lanes()
        .getFirst();
  }
}
