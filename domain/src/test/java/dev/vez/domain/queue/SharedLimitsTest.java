package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.VISIBILITY_MILLIS;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.catalogue.CatalogueChange.TenantValue;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Limits of shared limits and rates of tenants, with a restart after every entry. */
class SharedLimitsTest {

  private static final QueueId OTHER = new QueueId(77, 0);
  private static final long TOKEN = SharedLimitRecord.MICROS;

  private final GroupFixture group = groupWith(GroupSettings.DEFAULT);

  @Test
  void shouldLimitTheMessagesInFlightOfAllQueuesTogether() {
    group.createQueue(OTHER);
    concurrency("llm", 3);
    group.attach(QUEUE, 100);
    group.attach(OTHER, 100);
    group.apply(group.throttled(QUEUE, "a", 1, 5, "llm"), group.throttled(OTHER, "b", 1, 5, "llm"));
    List<Deliver> first = group.takeDelivered();
    assertThat(first).hasSize(3);

    group.apply(ack(first.getFirst()));
    assertThat(group.takeDelivered()).as("one slot is free again").hasSize(1);
    group.apply(nack(first.get(1)));
    assertThat(group.takeDelivered()).hasSize(1);
    group.tickAfter(VISIBILITY_MILLIS * 1_000);
    assertThat(slots("llm")).isEqualTo(3);
  }

  @Test
  void shouldCountLeasesFromTheNextOneOn() {
    group.attach(100);
    group.apply(group.throttled(QUEUE, "a", 1, 2, "llm"));
    List<Deliver> earlier = group.takeDelivered();
    concurrency("llm", 1);
    group.apply(group.throttled(QUEUE, "a", 1, 3, "llm"));
    List<Deliver> counted = group.takeDelivered();
    assertThat(counted).hasSize(1);

    earlier.forEach(each -> group.apply(ack(each)));
    assertThat(group.takeDelivered()).as("the earlier leases had no slot").isEmpty();
    group.apply(ack(counted.getFirst()));
    assertThat(group.takeDelivered()).hasSize(1);
  }

  @Test
  void shouldFreeTheSlotsOfADeletedQueue() {
    group.createQueue(OTHER);
    concurrency("llm", 2);
    group.attach(QUEUE, 100);
    group.attach(OTHER, 100);
    group.apply(group.throttled(OTHER, "b", 1, 2, "llm"));
    group.apply(group.throttled(QUEUE, "a", 1, 5, "llm"));
    group.takeDelivered();
    group.applyChange(new CatalogueChange.DeleteQueue(OTHER));
    assertThat(group.takeDelivered()).extracting(Deliver::queue).containsExactly(QUEUE, QUEUE);
  }

  /**
   * Another queue waits for each of the two limits. At both, it is the turn of the message that
   * needs them together. No capacity can be kept for it, because another message is starved.
   */
  @Test
  void shouldDeliverAMessageWhoseTurnItIsAtBothItsLimits() {
    group.createQueue(OTHER);
    group.attach(QUEUE, 100);
    group.attach(OTHER, 100);
    starve(QUEUE);
    concurrency("calls", 1);
    concurrency("slots", 1);
    group.apply(
        group.throttled(OTHER, "a", 1, 2, "calls"), group.throttled(OTHER, "b", 1, 2, "slots"));
    group.apply(group.throttled(QUEUE, "c", 1, 1, "calls", "slots"));
    List<Deliver> first = group.takeDelivered();
    assertThat(first).extracting(Deliver::tenant).containsExactly("a", "b");

    group.apply(ack(first.get(0)), ack(first.get(1)));
    assertThat(group.takeDeliveredKeys()).containsExactly("c");
  }

  @Test
  void shouldDeliverAgainWhenALimitIsRaisedOrRemoved() {
    concurrency("llm", 0);
    group.attach(100);
    group.apply(group.throttled(QUEUE, "a", 1, 5, "llm"));
    assertThat(group.takeDelivered()).isEmpty();
    concurrency("llm", 2);
    assertThat(group.takeDelivered()).hasSize(2);
    concurrency("llm", Setting.UNSET);
    assertThat(group.takeDelivered()).hasSize(3);
    assertThat(group.store.all(SharedLimitRecord.class)).isEmpty();
  }

  @Test
  void shouldDeliverALargeAmountWithOneTokenAndWaitForTheDebt() {
    group.setBucket("tokens", 10 * TOKEN, 5 * TOKEN);
    group.attach(100);
    group.apply(amounts("a", 25, "tokens"), amounts("a", 1, "tokens"));
    assertThat(group.takeDelivered()).as("25 of 5 tokens").hasSize(1);

    group.tickAfter(2_099_999);
    assertThat(group.takeDelivered()).as("20 tokens in debt").isEmpty();
    group.tickAfter(1);
    assertThat(group.takeDelivered()).hasSize(1);
  }

  @Test
  void shouldCorrectAmountsByWhatWasUsed() {
    group.setBucket("tokens", TOKEN, 100 * TOKEN);
    group.attach(100);
    group.apply(amounts("a", 60, "tokens"), amounts("a", 50, "tokens"));
    List<Deliver> delivered = group.takeDelivered();
    assertThat(tokens("tokens")).isEqualTo(-10);

    group.apply(done(delivered.get(0), "tokens", 20));
    assertThat(tokens("tokens")).as("40 are returned").isEqualTo(30);
    group.apply(done(delivered.get(1), "tokens", 130));
    assertThat(tokens("tokens")).as("80 more were used").isEqualTo(-50);
  }

  @Test
  void shouldCorrectTheAmountsOfAFailedAttempt() {
    group.setBucket("tokens", TOKEN, 100 * TOKEN);
    group.attach(1);
    group.apply(amounts("a", 60, "tokens"));
    Deliver failed = group.takeDelivered().getFirst();
    assertThat(tokens("tokens")).isEqualTo(40);

    group.apply(
        nack(failed, new WorkReport(WorkReport.UNKNOWN, List.of(new LimitAmount("tokens", 5)))));

    assertThat(tokens("tokens")).isEqualTo(95);
  }

  @Test
  void shouldReturnNeitherMoreThanTheBurstNorTokensThatWereNeverTaken() {
    group.attach(100);
    group.apply(amounts("a", 60, "tokens"));
    Deliver earlier = group.takeDelivered().getFirst();
    group.setBucket("tokens", 0, 100 * TOKEN);
    group.apply(amounts("a", 30, "tokens"));
    group.apply(done(earlier, "tokens", 0));
    assertThat(tokens("tokens")).isEqualTo(70);
    group.apply(done(group.takeDelivered().getFirst(), "other", 0));
    assertThat(tokens("tokens")).as("the message has no such shared limit").isEqualTo(70);
  }

  @Test
  void shouldLimitEachKeyOfAPatternSeparately() {
    concurrency("tenant:*", 1);
    concurrency("tenant:vip", 2);
    group.attach(100);
    for (String tenant : List.of("a", "b", "vip")) {
      group.apply(group.throttled(QUEUE, tenant, 1, 3, "tenant:" + tenant));
    }
    group.apply(group.throttled(QUEUE, "free", 1, 3, "other:a", "tenant"));
    assertThat(group.takeDeliveredKeys())
        .containsExactly("a", "b", "vip", "vip", "free", "free", "free");
  }

  @Test
  void shouldKeepNoStateForKeysOfAPatternThatAreNotInUse() {
    concurrency("tenant:*", 1);
    group.setBucket("tenant:*", TOKEN, 3 * TOKEN);
    group.attach(100);
    group.apply(group.throttled(QUEUE, "a", 1, 1, "tenant:a"));
    assertThat(group.store.all(SharedLimitRecord.class)).hasSize(2);
    group.apply(ack(group.takeDelivered().getFirst()));
    assertThat(group.store.all(SharedLimitRecord.class)).as("it is not full yet").hasSize(2);
    group.tickAfter(SECOND);
    assertThat(group.store.all(SharedLimitRecord.class)).hasSize(1);
  }

  /** Otherwise, a script that invents shared limits could fill the memory. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("ci")
  void shouldLetOnlyThatQueueWaitWhichUsesTooManyLimitsOfAPattern(boolean isReopening) {
    GroupFixture small =
        new GroupFixture(new GroupSettings(1, 100, 100, 100, 100, 100, 0), 4_000, isReopening);
    small.createQueue(QUEUE);
    small.createQueue(OTHER);
    small.setBucket("tenant:*", TOKEN, 3 * TOKEN);
    small.attach(QUEUE, 1_000);
    small.attach(OTHER, 1_000);
    for (int i = 0; i < 600; i++) {
      small.apply(small.throttled(QUEUE, "k" + i, 1, 1, "tenant:" + i));
      small.takeDelivered().forEach(deliver -> small.apply(ack(deliver)));
    }
    assertThat(small.counts().pending())
        .as("half of 1,000 limits are left to others")
        .isEqualTo(100);
    small.apply(
        small.throttled(QUEUE, "known", 1, 1, "tenant:0"),
        small.throttled(OTHER, "other queue", 1, 1, "tenant:new"));
    assertThat(small.takeDeliveredKeys()).containsExactlyInAnyOrder("known", "other queue");

    for (int i = 0; i < 20; i++) {
      small.tickAfter(SECOND / 5);
      small.takeDelivered().forEach(deliver -> small.apply(ack(deliver)));
    }
    assertThat(small.counts().pending()).as("the tokens are back").isZero();
  }

  @Test
  void shouldApplyAChangedPatternToWaitingKeysInBoundedSteps() {
    GroupFixture small = groupWith(new GroupSettings(1, 100, 100, 100, 100, 4, 0));
    small.applyChange(new CatalogueChange.SetConcurrency("t:*", 0));
    small.attach(100);
    for (int i = 0; i < 9; i++) {
      small.apply(small.throttled(QUEUE, "k" + i, 1, 1, "t:" + i));
    }
    assertThat(small.takeDelivered()).isEmpty();
    ApplyResult applied = small.applyChange(new CatalogueChange.SetConcurrency("t:*", 1));
    assertThat(small.takeDelivered()).hasSizeBetween(1, 4);
    assertThat(applied.effects()).contains(new ScheduleTick(small.nowMicros));
    for (int i = 0; i < 6; i++) {
      small.apply(new Tick());
    }
    assertThat(small.takeDelivered()).as("the others").isNotEmpty();
    assertThat(small.counts().pending()).isZero();
  }

  @Test
  void shouldLimitTheRateOfEachTenant() {
    rate(TenantSettings.EACH_TENANT, TOKEN, 2 * TOKEN);
    rate("vip", 10 * TOKEN, 3 * TOKEN);
    group.attach(100);
    group.apply(group.publishMany("a", 1, 9), group.publishMany("vip", 1, 9));
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "vip", "a", "vip", "vip");
    assertThat(reason("a")).isEqualTo(WaitReason.TENANT_RATE_LIMIT);

    group.advance(SECOND);
    ApplyResult applied = group.apply(new Tick());
    assertThat(group.takeDeliveredKeys()).containsExactlyInAnyOrder("a", "vip", "vip", "vip");
    assertThat(applied.effects()).contains(new ScheduleTick(group.nowMicros + SECOND / 10));
  }

  @Test
  void shouldRememberTheRateOfATenantWithoutMessages() {
    rate(TenantSettings.EACH_TENANT, TOKEN, 2 * TOKEN);
    group.attach(100);
    for (int i = 0; i < 2; i++) {
      group.apply(group.publish("a"));
      group.apply(ack(group.takeDelivered().getFirst()));
    }
    group.apply(group.publish("a"));
    assertThat(group.takeDelivered()).isEmpty();
    group.tickAfter(SECOND);
    group.apply(ack(group.takeDelivered().getFirst()));

    assertThat(group.store.all(FlowRecord.class)).hasSize(1);
    group.tickAfter(2 * SECOND);
    assertThat(group.store.all(FlowRecord.class)).as("a new flow would be the same").isEmpty();
  }

  @Test
  void shouldPauseATenantAndKeepItsOrder() {
    GroupFixture dead = GroupFixture.withDeadLetters();
    dead.attach(3);
    dead.apply(dead.publishMany("down", 1, 40), dead.publish("up"));
    List<Deliver> failing = new ArrayList<>(dead.takeDelivered());
    failing.removeIf(each -> each.tenant().equals("up"));
    dead.attach(100_000);
    List<Deliver> rest = dead.takeDelivered();
    failing.addAll(rest.stream().filter(each -> each.tenant().equals("down")).toList());

    for (int round = 1; round <= 30; round++) { // The group allows 20 attempts.
      for (Deliver each : failing) {
        assertThat(dead.outcome(nack(each, new NackVerdict.Pause(1_000, null))))
            .isEqualTo(new NackMessage.Paused(round, true));
      }
      assertThat(dead.takeDelivered()).as("nothing is tried during the pause").isEmpty();
      dead.tickAfter(SECOND);
      failing = dead.takeDelivered();
    }
    assertThat(dead.counts(DEAD_LETTERS).pending()).isZero();
    assertThat(failing).hasSize(40);
    assertThat(failing).extracting(each -> each.message().published()).isSorted();
  }

  @Test
  void shouldPauseASharedLimitWithoutCountingTheAttempt() {
    group.attach(100);
    group.apply(group.throttled(QUEUE, "a", 1, 1, "llm"));
    Deliver refused = group.takeDelivered().getFirst();
    assertThat(group.outcome(nack(refused, new NackVerdict.Pause(3_000, "llm"))))
        .isEqualTo(new NackMessage.Paused(0, false));
    group.apply(group.throttled(QUEUE, "b", 1, 1, "llm"), group.publish("c"));
    assertThat(group.takeDeliveredKeys())
        .as("other messages are not affected")
        .containsExactly("c");
    assertThat(reason("b")).isEqualTo(WaitReason.SHARED_LIMIT_PAUSED);

    group.tickAfter(3 * SECOND - 1);
    assertThat(group.takeDelivered()).isEmpty();
    group.tickAfter(1);
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "b");
    assertThat(group.store.all(SharedLimitRecord.class)).isEmpty();
  }

  /** Scripts that invent shared limits could otherwise fill the memory of all nodes. */
  @Test
  @Tag("extended")
  void shouldPauseTheTenantIfAQueueHasPausedTooManySharedLimits() {
    GroupSettings settings = new GroupSettings(1, 10_000, 16_000, 10_000, 1_000, 1_000, 0);
    GroupFixture running = GroupFixture.withQueue(settings);
    running.createQueue(OTHER);
    running.attach(QUEUE, 2_000);
    running.attach(OTHER, 1);

    assertThat(pauseKeys(running, QUEUE, 2_000)).as("half of the limit").isEqualTo(500);
    assertThat(pauseKeys(running, OTHER, 1)).isEqualTo(1);
  }

  /** Returns how many of these attempts to pause a new shared limit were successful. */
  private static long pauseKeys(GroupFixture running, QueueId queue, int keys) {
    running.applyAll(
        IntStream.range(0, keys)
            .mapToObj(i -> running.throttled(queue, "a" + i, 1, 1, queue + "-" + i))
            .toList());
    return running.takeDelivered().stream()
        .map(each -> nack(each, pause(each)))
        .map(running::outcome)
        .filter(new NackMessage.Paused(0, false)::equals)
        .count();
  }

  private static NackVerdict pause(Deliver delivered) {
    return new NackVerdict.Pause(60_000, delivered.message().sharedLimits().getFirst());
  }

  @Test
  void shouldEndThePauseOfASharedLimitWhenALimitIsRemoved() {
    group.attach(100);
    for (int i = 0; i < 2; i++) {
      group.apply(group.throttled(QUEUE, "a", 1, 1, "llm"));
      Deliver refused = group.takeDelivered().getFirst();
      group.apply(nack(refused, new NackVerdict.Pause(604_800_000, "llm")));
      group.setBucket("llm", 9 * TOKEN, 9 * TOKEN);
      concurrency("llm", 9);
      assertThat(group.takeDelivered()).as("the groups may only have moved shares").isEmpty();

      if (i == 0) {
        group.applyChange(new CatalogueChange.RemoveRate("llm"));
      } else {
        concurrency("llm", Setting.UNSET);
      }

      Deliver again = group.takeDelivered().getFirst();
      group.apply(ack(again));
    }
  }

  @Test
  void shouldNotPauseASharedLimitThatTheMessageDoesNotHave() {
    group.attach(100);
    group.apply(group.publish("a"));
    group.outcome(nack(group.takeDelivered().getFirst(), new NackVerdict.Pause(3_000, "llm")));

    group.apply(group.throttled(QUEUE, "b", 1, 1, "llm"));
    assertThat(group.takeDeliveredKeys()).containsExactly("b");
    assertThat(reason("a")).as("its tenant pauses instead").isEqualTo(WaitReason.PAUSED);
  }

  @Test
  void shouldMoveAllFlowsThatNeedTheSameLimitsAtOnce() {
    group.setBucket("a", TOKEN, TOKEN);
    group.setBucket("b", 0, TOKEN);
    group.attach(100);
    for (int i = 0; i < 30; i++) {
      group.apply(group.throttled(QUEUE, "k" + i, 1, 1, "a", "b"));
    }
    assertThat(group.takeDelivered()).hasSize(1);
    group.tickAfter(SECOND);
    assertThat(waitingAt())
        .as("only the first flow of the list says where it waits")
        .containsOnly("b");
    assertThat(reason("k29")).isEqualTo(WaitReason.RATE_LIMIT);

    group.setBucket("b", 0, 0);
    group.applyChange(new CatalogueChange.RemoveRate("b"));
    assertThat(group.takeDeliveredKeys()).containsExactly("k1");
  }

  /**
   * While one queue has its turn, the other one has its turn at the limit. Its flow uses the last
   * delivery of the entry, and is then in debt.
   */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void shouldEndAnEntryWhoseLastDeliveryCausesADebt() {
    GroupFixture small = groupWith(new GroupSettings(1, 100, 100, 1, 100, 100, 0));
    small.createQueue(OTHER);
    small.applyChange(
        new CatalogueChange.SetTenantSettings(
            OTHER,
            List.of(
                new TenantValue(
                    TenantSettings.EACH_TENANT, Setting.FAIR_BY, TenantSettings.BY_TIME))));
    small.applyChange(new CatalogueChange.SetConcurrency("llm", 1));
    small.attach(QUEUE, 100);
    small.attach(OTHER, 100);
    small.apply(small.throttled(QUEUE, "a", 1, 2, "llm"));
    small.apply(small.throttled(OTHER, "b", 1, 1, "llm"));
    assertThat(small.takeDeliveredKeys()).containsExactly("a");

    small.applyChange(new CatalogueChange.SetConcurrency("llm", 3));
    assertThat(small.takeDeliveredKeys()).containsExactly("b");
    small.apply(new Tick());
    assertThat(small.takeDeliveredKeys()).containsExactly("a");
  }

  /**
   * A limit reserves its slot for a starved flow. In the same entry, the queue of that flow uses up
   * its credit. Another flow must get the slot in the next entry.
   */
  @Test
  void shouldOfferAReservedSlotToOthersIfTheQueueCannotDeliver() {
    group.createQueue(OTHER);
    group.attach(OTHER, 1);
    starve(OTHER);
    group.attach(QUEUE, 1);
    group.apply(group.throttled(QUEUE, "needs b", 1, 1, "b"));
    assertThat(group.takeDelivered()).as("the slot is kept").isEmpty();

    ApplyResult applied =
        group.apply(new PublishMessages(OTHER, List.of(group.message("plain", 1))));
    assertThat(group.takeDeliveredKeys()).containsExactly("plain");
    assertThat(applied.effects()).contains(new ScheduleTick(group.nowMicros));
    group.apply(new Tick());
    assertThat(group.takeDeliveredKeys()).containsExactly("needs b");
  }

  @Test
  void shouldContinueAsSoonAsThereIsMoreThanTheReservedToken() {
    group.attach(100);
    starve(QUEUE);
    concurrency("b", 100);
    group.setBucket("b", 2 * TOKEN, 3 * TOKEN);
    ApplyResult applied = group.apply(group.throttled(QUEUE, "needs b", 1, 3, "b"));
    assertThat(group.takeDelivered()).as("one token is kept").hasSize(2);
    assertThat(applied.effects()).contains(new ScheduleTick(group.nowMicros + SECOND / 2));

    group.tickAfter(SECOND / 2);
    assertThat(group.takeDeliveredKeys()).containsExactly("needs b");
  }

  /**
   * Enqueues a message that needs a slot of the limits A and B, and gives it these slots in turns,
   * until B keeps its slot for it.
   */
  private void starve(QueueId queue) {
    concurrency("a", 0);
    concurrency("b", 0);
    group.apply(group.throttled(queue, "needs both", 1, 1, "a", "b"));
    for (int i = 0; i < 8; i++) {
      concurrency(i % 2 == 0 ? "b" : "a", 0);
      concurrency(i % 2 == 0 ? "a" : "b", 1);
    }
  }

  private static GroupFixture groupWith(GroupSettings settings) {
    GroupFixture fixture = new GroupFixture(settings, 4_000, true);
    fixture.createQueue(QUEUE);
    return fixture;
  }

  private void concurrency(String sharedLimit, long max) {
    group.applyChange(new CatalogueChange.SetConcurrency(sharedLimit, max));
  }

  private void rate(String tenant, long rateMicros, long burstMicros) {
    group.applyChange(
        new CatalogueChange.SetTenantSettings(
            QUEUE,
            List.of(
                new TenantValue(tenant, Setting.RATE, rateMicros),
                new TenantValue(tenant, Setting.BURST, burstMicros))));
  }

  /** A message that takes this amount from each of its limits. */
  private PublishMessages amounts(String key, int amount, String... sharedLimits) {
    NewMessage plain = group.message(key, 1);
    return new PublishMessages(
        QUEUE,
        List.of(
            new NewMessage(
                plain.id(),
                key,
                1,
                List.of(sharedLimits),
                Arrays.stream(sharedLimits).map(_ -> amount).toList(),
                1_000,
                plain.payload(),
                "")));
  }

  private static AckMessages done(Deliver deliver, String sharedLimit, long used) {
    return new AckMessages(
        deliver.queue(),
        List.of(new LeasedMessage(deliver.message().id(), deliver.lease())),
        List.of(new WorkReport(WorkReport.UNKNOWN, List.of(new LimitAmount(sharedLimit, used)))));
  }

  private long tokens(String sharedLimit) {
    return group.machine.queries().sharedLimits(99).stream()
            .filter(bucket -> bucket.sharedLimit().equals(sharedLimit))
            .findFirst()
            .orElseThrow()
            .tokensMicros()
        / TOKEN;
  }

  private long slots(String sharedLimit) {
    return group.machine.queries().deliveryStatus(QUEUE, null, 99).orElseThrow().waiting().stream()
        .filter(waiting -> waiting.limit().sharedLimit().equals(sharedLimit))
        .findFirst()
        .orElseThrow()
        .limit()
        .inFlight();
  }

  private WaitReason reason(String tenant) {
    DeliveryStatus status = group.machine.queries().deliveryStatus(QUEUE, tenant, 1).orElseThrow();
    return status.tenants().getFirst().reason();
  }

  private List<String> waitingAt() {
    return group.store.all(FlowRecord.class).stream()
        .map(FlowRecord::waitsAt)
        .filter(bucket -> !bucket.isEmpty())
        .toList();
  }
}
