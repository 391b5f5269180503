package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.PublishMessages.MessageOutcome;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BacklogPart;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.MachineVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Concurrency and backlog limits, weights and pauses of tenants. */
class TenantSettingsTest {

  private static final String EACH = TenantSettings.EACH_TENANT;

  private final GroupFixture group = GroupFixture.withQueue();

  @Test
  void shouldLimitMessagesInFlightOfEachTenant() {
    set(EACH, Setting.CONCURRENCY, 2);
    group.apply(group.publish("a", "a", "a", "a", "b", "b", "b"));
    group.attach(100);
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "b", "a", "b");
  }

  @Test
  void shouldDeliverTheNextMessageOnceOneIsSettled() {
    set("a", Setting.CONCURRENCY, 1);
    group.apply(group.publish("a", "a", "a"));
    group.attach(100);
    for (int i = 0; i < 3; i++) {
      List<Deliver> delivered = group.takeDelivered();
      assertThat(delivered).hasSize(1);
      group.apply(ack(delivered.getFirst()));
    }
    assertThat(group.counts().pending()).isZero();
  }

  @Test
  void shouldPreferTheLimitOfTheTenant() {
    set(EACH, Setting.CONCURRENCY, 1);
    set("paid", Setting.CONCURRENCY, 3);
    group.apply(group.publishMany("paid", 1, 5), group.publishMany("free", 1, 5));
    group.attach(100);
    assertThat(group.takeDeliveredKeys()).containsExactly("paid", "free", "paid", "paid");
  }

  @Test
  void shouldApplyToTheExistingBacklogAndRevokeNoLease() {
    group.apply(group.publishMany("a", 1, 100));
    ConsumerId consumer = group.attach(10);
    List<Deliver> first = group.takeDelivered();
    set("a", Setting.CONCURRENCY, 8);
    group.apply(group.grant(consumer, 100, LeaseId.NONE));
    group.apply(ack(first.get(0)), ack(first.get(1)));
    assertThat(group.takeDelivered()).isEmpty();
    group.apply(ack(first.get(2)));
    assertThat(group.takeDelivered()).hasSize(1);
    assertThat(group.counts().leased()).isEqualTo(8);
  }

  @Test
  void shouldFreeTheSlotHoweverALeaseEnds() {
    set("a", Setting.CONCURRENCY, 1);
    group.apply(group.publish("a", "a", "a", "a", "a"));
    ConsumerId consumer = group.attach(1);
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.Retry(1_000)));
    group.apply(group.grant(consumer, 2, LeaseId.NONE));
    assertThat(group.takeDelivered()).as("after a retry with a delay").hasSize(1);
    group.attach(100);
    assertThat(group.takeDelivered()).isEmpty();
    group.apply(group.detach(consumer, LeaseId.NONE));
    assertThat(group.takeDelivered()).as("after an unsent message has returned").hasSize(1);
  }

  @Test
  void shouldPauseAndResumeATenantWithoutChangingItsLimit() {
    set("a", Setting.CONCURRENCY, 2);
    set("a", Setting.PAUSED, 1);
    group.apply(group.publish("a", "a", "a", "b"));
    group.attach(100);
    assertThat(group.takeDeliveredKeys()).containsExactly("b");
    set("a", Setting.PAUSED, Setting.UNSET);
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "a");
  }

  @Test
  void shouldPauseAndResumeAQueue() {
    set(EACH, Setting.PAUSED, 1);
    group.apply(group.publish("a", "b"));
    group.attach(100);
    group.reopen();
    group.apply(group.publish("c"));
    assertThat(group.takeDelivered()).isEmpty();
    set(EACH, Setting.PAUSED, Setting.UNSET);
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "b", "c");
  }

  @Test
  void shouldUseANewWeightFromTheNextTurnOn() {
    group.apply(group.publishMany("a", 1, 20), group.publishMany("b", 1, 20));
    ConsumerId consumer = group.attach(2);
    set("a", Setting.WEIGHT, 3);
    group.apply(group.publishMany("a", 1, 1));
    group.apply(group.grant(consumer, 10, LeaseId.NONE));
    assertThat(group.takeDeliveredKeys())
        .containsExactly("a", "b", "a", "a", "a", "b", "a", "a", "a", "b");
  }

  /** Otherwise, others would wait until the whole backlog of the key is delivered. */
  @Test
  void shouldEndALongTurnWhenTheWeightIsLowered() {
    set("a", Setting.WEIGHT, Integer.MAX_VALUE);
    group.apply(group.publishMany("a", 1, 20), group.publishMany("b", 1, 5));
    ConsumerId consumer = group.attach(3);
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "a", "a");
    set("a", Setting.WEIGHT, 2);
    group.reopen();
    group.apply(group.grant(consumer, 9, LeaseId.NONE));
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "a", "b", "a", "a", "b");
  }

  @Test
  void shouldRejectMessagesOfATenantWithAFullBacklog() {
    set(EACH, Setting.BACKLOG, 2);
    set("big", Setting.BACKLOG, 3);
    assertThat(group.outcome(group.publish("a", "b", "a", "a", "b")))
        .isEqualTo(judged(accepted(), accepted(), accepted(), full(2), accepted()));
    assertThat(group.outcome(group.publishMany("big", 1, 4)))
        .isEqualTo(judged(accepted(), accepted(), accepted(), full(3)));
    assertThat(group.outcome(group.publish("c", "c"))).isEqualTo(new PublishMessages.Published());
    set(EACH, Setting.BACKLOG, Setting.UNSET);
    set("big", Setting.BACKLOG, Setting.UNSET);
    assertThat(group.outcome(group.publish("a", "big"))).isEqualTo(new PublishMessages.Published());
  }

  @Test
  void shouldRecogniseDuplicatesAtAFullBacklogAndNotUseUpTheTenantsOfRejectedMessages() {
    set("a", Setting.BACKLOG, 1);
    NewMessage first = group.keyed("1");
    NewMessage second = group.keyed("2");
    assertThat(group.outcome(new PublishMessages(QUEUE, List.of(first, group.keyed("1"), second))))
        .isEqualTo(judged(accepted(), new MessageOutcome.DuplicateKey(first.id(), false), full(1)));
    group.attach(1);
    assertThat(group.outcome(new PublishMessages(QUEUE, List.of(second))))
        .isEqualTo(new PublishMessages.Published());
  }

  @Test
  void shouldNeverRejectRetriesAndRedrives() {
    GroupFixture own = GroupFixture.withDeadLetters();
    set(own, QUEUE, "a", Setting.BACKLOG, 1);
    own.apply(own.publish("a"));
    own.attach(1);
    Deliver delivered = own.takeDelivered().getFirst();
    own.apply(own.publish("a"));
    own.apply(nack(delivered));
    assertThat(own.counts().pending()).isEqualTo(2);
    own.attach(1);
    own.apply(nack(own.takeDelivered().getFirst(), new NackVerdict.DeadLetter()));
    own.apply(new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 0, null, null, 0)));
    own.apply(new Tick());
    assertThat(own.counts().pending()).isEqualTo(2);
  }

  /**
   * Raising the limit of each key releases many flows. No entry does more than its share of this
   * work, and while there is something to deliver, each entry delivers.
   */
  @Test
  void shouldReleaseManyFlowsInSmallSteps() {
    int moves = 50;
    int tenants = 1_000;
    GroupFixture own =
        GroupFixture.withQueue(new GroupSettings(1, 100_000, 100_000, 1_000, 1_000, moves, 0));
    set(own, QUEUE, EACH, Setting.CONCURRENCY, 0);
    own.apply(
        own.publish(IntStream.range(0, tenants).mapToObj(i -> "k" + i).toArray(String[]::new)));
    own.attach(tenants);
    for (int i = 0; i < tenants / moves; i++) {
      own.apply(new Tick());
    }
    assertThat(own.takeDelivered()).isEmpty();
    List<Integer> steps = new ArrayList<>();
    ApplyResult applied = set(own, QUEUE, EACH, Setting.CONCURRENCY, 1);
    steps.add(own.takeDelivered().size());
    while (isWorkLeft(own, applied)) {
      own.reopen();
      applied = own.apply(new Tick());
      steps.add(own.takeDelivered().size());
    }
    assertThat(steps.subList(0, tenants / moves)).containsOnly(moves);
    assertThat(steps.stream().mapToInt(Integer::intValue).sum()).isEqualTo(tenants);
  }

  /** A lower limit releases nobody, so it costs nothing. */
  @Test
  void shouldNotCheckParkedFlowsWhenTheLimitOfEachTenantIsLowered() {
    set(EACH, Setting.CONCURRENCY, 2);
    group.apply(group.publish("a", "a", "a", "b", "b", "b"));
    group.attach(100);
    List<FlowRecord> parked = group.store.all(FlowRecord.class);
    assertThat(parked).hasSize(2).allMatch(FlowRecord::isParked);
    set(EACH, Setting.CONCURRENCY, 1);
    assertThat(group.store.all(FlowRecord.class)).isEqualTo(parked);
    group.takeDelivered();
    set(EACH, Setting.CONCURRENCY, Setting.UNSET);
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "b");
  }

  @Test
  void shouldForgetTheSettingsOfADeletedQueue() {
    set(EACH, Setting.CONCURRENCY, 0);
    set("a", Setting.WEIGHT, 5);
    group.apply(group.publish("a", "b"));
    group.attach(10);
    set(EACH, Setting.CONCURRENCY, 1);
    group.applyChange(new CatalogueChange.DeleteQueue(QUEUE));
    assertThat(group.store.all(TenantSettingsRecord.class)).isEmpty();
    group.reopen();
  }

  @Test
  void shouldKeepNoRecordOfRemovedSettings() {
    set(EACH, Setting.BACKLOG, 5);
    set("a", Setting.WEIGHT, 5);
    assertThat(group.store.all(TenantSettingsRecord.class)).hasSize(2);
    set(EACH, Setting.BACKLOG, Setting.UNSET);
    set("a", Setting.WEIGHT, Setting.UNSET);
    assertThat(group.store.all(TenantSettingsRecord.class)).isEmpty();
  }

  /**
   * The limits are part of the state: neither a new leader nor a restart starts too many leases.
   */
  @Test
  void shouldKeepLimitsThroughLeaderChangesAndExpiry() {
    set("a", Setting.CONCURRENCY, 1);
    group.apply(group.publish("a", "a", "a"));
    group.attach(10);
    assertThat(group.takeDelivered()).hasSize(1);
    group.term++;
    group.apply(new BecomeLeader(GroupSettings.DEFAULT, MachineVersion.FIRST));
    group.reopen();
    group.attach(10);
    assertThat(group.takeDelivered()).isEmpty();
    group.advance(31 * SECOND);
    group.expire();
    assertThat(group.takeDelivered()).hasSize(1);
  }

  /** Whether the settings in the store forbid another lease for a flow now. */
  static boolean isAtLimit(MapStore store, FlowRecord flow) {
    TenantSettings each = settings(store, flow.queue(), EACH);
    TenantSettings own = settings(store, flow.queue(), flow.tenant());
    long limit = own.concurrency() == Setting.UNSET ? each.concurrency() : own.concurrency();
    return each.isPaused() || own.isPaused() || (limit != Setting.UNSET && flow.leased() >= limit);
  }

  private static TenantSettings settings(MapStore store, QueueId queue, String tenant) {
    TenantSettings[] found = {TenantSettings.NONE};
    store.scan(
        RecordKey.Type.TENANT_SETTINGS,
        record -> {
          if (record.key().equals(new RecordKey.OfTenantSettings(queue, tenant))) {
            found[0] = ((TenantSettingsRecord) record).settings();
          }
        });
    return found[0];
  }

  private void set(String tenant, Setting setting, long value) {
    set(group, QUEUE, tenant, setting, value);
  }

  private static ApplyResult set(
      GroupFixture group, QueueId queue, String tenant, Setting setting, long value) {
    return group.applyChange(
        new CatalogueChange.SetTenantSettings(
            queue, List.of(new CatalogueChange.TenantValue(tenant, setting, value))));
  }

  private static boolean isWorkLeft(GroupFixture group, ApplyResult applied) {
    return applied.effects().stream()
        .anyMatch(
            effect ->
                effect instanceof ScheduleTick tick && tick.logTimeMicros() <= group.nowMicros);
  }

  private static CommandOutcome judged(MessageOutcome... outcomes) {
    return new PublishMessages.PerMessage(List.of(outcomes));
  }

  private static MessageOutcome accepted() {
    return MessageOutcome.Accepted.INSTANCE;
  }

  private static MessageOutcome full(long max) {
    return new MessageOutcome.BacklogFull(max, BacklogPart.MESSAGES);
  }
}
