package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.LeaseRecord;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a queue that is fair by time charges for leases. */
class WorkerTimeTest {

  private static final long MILLI = 1_000;

  /** Recovered after every entry, which checks that everything is stored. */
  private final GroupFixture group = new GroupFixture(settings(), Long.MAX_VALUE, true);

  WorkerTimeTest() {
    group.createQueue(QUEUE);
  }

  private static GroupSettings settings() {
    return new GroupSettings(1, 100_000, 400_000, 1_024, 1_024, 100, 20);
  }

  private void fairBy(long unit) {
    group.applyChange(
        new CatalogueChange.SetTenantSettings(
            QUEUE,
            List.of(
                new CatalogueChange.TenantValue(
                    TenantSettings.EACH_TENANT, Setting.FAIR_BY, unit))));
  }

  private FlowRecord flow(String key) {
    return group.store.all(FlowRecord.class).stream()
        .filter(flow -> flow.tenant().equals(key))
        .findFirst()
        .orElseThrow();
  }

  private LeaseRecord lease() {
    return group.store.all(LeaseRecord.class).getFirst();
  }

  @Test
  void shouldChargeARunningMessageTwiceAsMuchEachTime() {
    fairBy(TenantSettings.BY_TIME);
    group.apply(group.publish("a", "a"));
    group.attach(1);
    assertThat(lease().chargedMicros()).isEqualTo(10 * MILLI);
    group.tickAfter(9 * MILLI);
    assertThat(lease().chargedMicros()).isEqualTo(10 * MILLI);
    group.tickAfter(MILLI);
    assertThat(lease().chargedMicros()).isEqualTo(20 * MILLI);
    group.tickAfter(9 * MILLI);
    assertThat(lease().chargedMicros()).isEqualTo(20 * MILLI);
    group.tickAfter(MILLI);
    assertThat(lease().chargedMicros()).isEqualTo(40 * MILLI);
  }

  /** A leader change or a pause of the whole node is charged once. */
  @Test
  void shouldChargeNothingBeyondTheDeadline() {
    fairBy(TenantSettings.BY_TIME);
    group.apply(group.publish("a", "a"));
    ConsumerId consumer = group.attach(1);
    group.tickAfter(29 * SECOND);
    assertThat(lease().chargedMicros()).isEqualTo(30 * SECOND);
    Deliver delivery = group.takeDelivered().getFirst();
    group.apply(
        new ExtendLease(QUEUE, delivery.message().id(), delivery.lease(), /* 60 s */ 60_000));
    group.tickAfter(11 * SECOND);
    assertThat(lease().chargedMicros()).isEqualTo(80 * SECOND);
    group.tickAfter(1_000 * SECOND);
    assertThat(lease().chargedMicros()).isEqualTo(89 * SECOND);
    assertThat(consumer).isNotNull();
  }

  @Test
  void shouldCorrectTheChargeByTheReportedWorkingTime() {
    fairBy(TenantSettings.BY_TIME);
    group.apply(group.publish("a", "a", "a"));
    group.attach(1);
    Deliver delivery = group.takeDelivered().getFirst();
    group.advance(100 * MILLI);
    group.apply(done(delivery, 50));
    assertThat(flow("a").meanMicros()).isEqualTo(15 * MILLI);
  }

  @Test
  void shouldCorrectTheChargeForAFailedAttempt() {
    fairBy(TenantSettings.BY_TIME);
    group.apply(group.publish("a", "a", "a"));
    group.attach(1);
    Deliver delivery = group.takeDelivered().getFirst();
    group.advance(100 * MILLI);
    group.apply(nack(delivery, new WorkReport(50, List.of())));
    assertThat(flow("a").meanMicros()).isEqualTo(15 * MILLI);
  }

  /** The consumer may claim anything. */
  @Test
  void shouldCountAReportUpToTheDurationOfTheLease() {
    fairBy(TenantSettings.BY_TIME);
    group.apply(group.publish("a", "a", "a"));
    group.attach(1);
    Deliver delivery = group.takeDelivered().getFirst();
    group.advance(18 * MILLI);
    group.apply(done(delivery, Long.MAX_VALUE));
    assertThat(flow("a").meanMicros()).isEqualTo(11 * MILLI);
  }

  private static AckMessages done(Deliver delivery, long workedMillis) {
    return new AckMessages(
        QUEUE,
        List.of(new LeasedMessage(delivery.message().id(), delivery.lease())),
        List.of(new WorkReport(workedMillis, List.of())));
  }

  @Test
  void shouldChargeNothingForAMessageThatWasNeverSent() {
    fairBy(TenantSettings.BY_TIME);
    group.apply(group.publishMany("a", 1, 5), group.publishMany("b", 1, 5));
    ConsumerId consumer = group.attach(1);
    Deliver unsent = group.takeDelivered().getFirst();
    group.tickAfter(20 * SECOND);
    group.apply(
        new ReleaseLeases(
            QUEUE, List.of(new LeasedMessage(unsent.message().id(), unsent.lease()))));
    group.apply(group.grant(consumer, 3, LeaseId.NONE));
    assertThat(group.takeDeliveredKeys()).containsExactly("b", "a");
  }

  /** Otherwise, a key could avoid its debt by sending one message at a time. */
  @Test
  void shouldRememberTheDebtOfATenantWithoutMessages() {
    fairBy(TenantSettings.BY_TIME);
    group.apply(group.publish("slow"), group.publishMany("other", 1, 50));
    ConsumerId consumer = group.attach(1);
    Deliver slow = group.takeDelivered().getFirst();
    assertThat(slow.tenant()).isEqualTo("slow");
    group.advance(SECOND);
    group.apply(ack(slow));
    assertThat(flow("slow").pending()).isZero();
    assertThat(group.counts().activeFlows()).isOne();
    group.apply(group.publish("slow"));
    group.apply(group.grant(consumer, 21, LeaseId.NONE));
    assertThat(group.takeDeliveredKeys()).hasSize(20).containsOnly("other");
  }

  @Test
  void shouldForgetDebtsOnceAWorkerIsFree() {
    fairBy(TenantSettings.BY_TIME);
    for (int i = 0; i < 300; i++) {
      group.apply(group.publish("key-" + i));
    }
    ConsumerId consumer = group.attach(300);
    List<Deliver> delivered = group.takeDelivered();
    assertThat(delivered).hasSize(300);
    group.advance(SECOND);
    delivered.forEach(each -> group.apply(ack(each)));
    assertThat(group.store.all(FlowRecord.class)).hasSize(300);
    group.apply(group.grant(consumer, 301, LeaseId.NONE));
    assertThat(group.store.all(FlowRecord.class)).isEmpty();
  }

  /** Returning to the ring takes several entries, and no key waits for its old debt. */
  @Test
  void shouldReturnToTurnsByMessages() {
    fairBy(TenantSettings.BY_TIME);
    IntStream.range(0, 300).forEach(i -> group.apply(group.publishMany("key-" + i, 1, 3)));
    ConsumerId consumer = group.attach(300);
    group.tickAfter(20 * SECOND);
    assertThat(group.takeDelivered()).hasSize(300);
    fairBy(TenantSettings.BY_MESSAGES);
    for (int i = 0; i < 3; i++) {
      group.apply(new Tick());
    }
    assertThat(group.store.all(FlowRecord.class))
        .hasSize(300)
        .allSatisfy(flow -> assertThat(flow.round()).isZero());
    group.apply(group.grant(consumer, 900, LeaseId.NONE));
    List<String> keys = group.takeDeliveredKeys();
    assertThat(keys).hasSize(600);
    assertThat(keys.subList(0, 300)).doesNotHaveDuplicates();
  }

  /** The first setting starts from a queue that has never stored any of the new fields. */
  @Test
  void shouldStoreNothingNewWhileTheQueueIsFairByMessages() {
    group.apply(group.publish("a", "a", "b"));
    group.attach(2);
    group.tickAfter(SECOND);
    assertThat(group.store.all(FlowRecord.class))
        .allSatisfy(
            flow -> {
              assertThat(flow.round()).isZero();
              assertThat(flow.meanMicros()).isZero();
            });
    assertThat(group.store.all(LeaseRecord.class))
        .allSatisfy(lease -> assertThat(lease.chargedMicros()).isZero());
  }

  @Test
  void shouldDeleteAQueueWithRunningMessages() {
    fairBy(TenantSettings.BY_TIME);
    group.apply(group.publish("a", "b", "c"));
    group.attach(2);
    group.applyChange(new CatalogueChange.DeleteQueue(QUEUE));
    group.tickAfter(100 * SECOND);
    assertThat(group.store.all(LeaseRecord.class)).isEmpty();
  }
}
