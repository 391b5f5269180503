package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.WorkReport;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Diagnosis;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.Problem.Kind;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.monitoring.QueueReading;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Work that was promised and is not happening, and the healthy cases that resemble it. */
class StuckWorkTest {
  private static final String QUEUE = "jobs";
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final long UNSET = PublishOptions.UNSET;

  private final TestNode node = TestNode.withQueue(QUEUE);
  private final RecordingSink worker = new RecordingSink().handingOver();
  private int settled;

  @Test
  void shouldReportABatchWhoseProducerHasDiedEvenAfterARestart() {
    open("import", null);
    assertThat(after(59 * MINUTE)).isNull();
    node.crashAndRestart();

    assertThat(after(MINUTE)).isEqualTo("The batch import of acme was never closed");
    assertThat(explain("acme").problems()).extracting(Problem::uniqueKey).containsExactly("import");
    assertThat(explain("zenith").problems()).isEmpty();
  }

  @Test
  void shouldWarnBeforeAShortTimeout() {
    publish("acme", "", keyed("import").withBatch(null, 10 * MINUTE));

    assertThat(after(4 * MINUTE)).isNull();
    assertThat(after(2 * MINUTE)).contains("The batch import");
  }

  @Test
  void shouldNotReportLongBatchesUntilTheirProgressStops() {
    BatchKey inner = open("inner", open("outer", null));
    for (int i = 0; i < 8; i++) {
      publish("acme", "", PublishOptions.NONE.withBatch(inner, 0));
    }
    work();

    for (int i = 0; i < 7; i++) {
      assertThat(kindsAfter(50 * MINUTE)).doesNotContain(Kind.BATCH_STALLED);
      node.accepted(node.ack(next()));
    }

    assertThat(after(HOUR)).endsWith("has stalled with 1 unfinished member");
  }

  @Test
  void shouldNotReportABatchWhoseMemberIsScheduled() {
    publish("acme", "", new PublishOptions(DAY, UNSET, "", 0).withBatch(open("campaign", null), 0));

    assertThat(after(5 * HOUR)).isNull();
  }

  @Test
  void shouldScanManyRowsAndTenantsInBoundedStepsWithoutDelayingOtherQueues() {
    for (int i = 0; i < 1_000; i++) {
      publish("a" + i, "", new PublishOptions(DAY, UNSET, "", 0));
      publish("acme", "", new PublishOptions(DAY, UNSET, "", 0));
    }
    open("import", null);
    node.createQueue("small");
    node.accepted(
        node.publish("small", message("acme", "", keyed("other").withBatch(null, DAY)), 1));

    assertThat(after(HOUR)).as("the first step").contains("The batch other");
    assertThat(after(3_000)).as("the steps in the background").contains("The batch import");
  }

  @Test
  void shouldReportAScheduleThatKeepsSkippingUntilItsRunEnds() {
    work();
    publish("acme", "", keyed("sync").with(0, Recurrence.every(15 * MINUTE)));

    assertThat(after(31 * MINUTE)).as("one skipped run").isNull();
    assertThat(after(15 * MINUTE))
        .isEqualTo("The schedule sync of acme has skipped 2 runs in a row");

    node.accepted(node.ack(next()));
    assertThat(after(MINUTE)).isNull();
  }

  @Test
  void shouldReportAScheduleWhoseScriptFails() {
    node.hooks.deciding(
        "broken",
        _ -> {
          throw new IllegalStateException("broken");
        });
    publish("acme", "", keyed("sync").with(0, Recurrence.every(MINUTE)));
    set(Target.ofQueue(QUEUE), Setting.ON_ENQUEUE, "broken");

    assertThat(after(3 * MINUTE)).isEqualTo("The schedule sync of acme cannot start its run");
  }

  @ParameterizedTest
  @CsvSource({"hook, The lane hook of acme", "'', acme"})
  void shouldReportTheMessageThatBlocksAnOrderedBacklog(String lane, String subject) {
    set(Target.ofQueue(QUEUE), Setting.KEEP_ORDER, true);
    set(Target.ofQueue(QUEUE), Setting.PER_TENANT_CONCURRENCY, 1L);
    publish("acme", lane, PublishOptions.NONE);
    publish("acme", lane, PublishOptions.NONE);
    work();
    failNext(1_000);
    assertThat(kindsAfter(0)).as("one failure").isEmpty();
    for (int i = 0; i < 10; i++) {
      node.scheduler.advanceMillis(1_000);
      failNext(i < 9 ? 1_000 : HOUR);
    }

    assertThat(after(0)).isEqualTo(subject + " is blocked by a message with 11 failed attempts");
    assertThat(explain("acme").problems()).extracting(Problem::lane).containsExactly(lane);
    assertThat(explain("acme").lastStarts()).isEmpty();

    node.accepted(node.services().maintenance().pause(QUEUE, "acme", lane, DAY));
    assertThat(kindsAfter(0)).as("paused on purpose").doesNotContain(Kind.BLOCKED);
  }

  @Test
  void shouldIgnoreAPausedTenantWithoutOverlookingOthers() {
    set(Target.ofTenant(QUEUE, "acme"), Setting.PAUSED, true);
    publish("acme", "", PublishOptions.NONE.withBatch(open("import", null), 0));
    publish("acme", "", keyed("sync").with(0, Recurrence.every(HOUR)));
    assertThat(after(5 * HOUR)).as("without workers").isNull();
    assertThat(explain("acme").problems()).isEmpty();
    work();
    assertThat(after(HOUR)).isNull();
    assertThat(reading(QUEUE).oldestMillis()).hasValue(0);

    set(Target.ofTenant(QUEUE, "zenith"), Setting.CONCURRENCY, 1L);
    publish("zenith", "", PublishOptions.NONE);
    publish("zenith", "", PublishOptions.NONE);
    assertThat(after(MINUTE)).startsWith("zenith is at its concurrency limit");
  }

  @Test
  void shouldNameATenantWhoseFailuresOutnumberAllSuccesses() {
    work();
    fail("acme", 20);
    succeed(5);
    assertThat(after(0)).isEqualTo("20 of the last 25 attempts failed, all for acme");

    fail("zenith", 1);
    assertThat(after(3_000)).endsWith("mostly for acme");
  }

  @Test
  void shouldReportTheRetriesThatAnOutageHasLeft() {
    work();
    fail("zenith", 441);
    node.scheduler.advanceMillis(5 * MINUTE);
    succeed(1);

    assertThat(after(0)).isEqualTo("441 messages are retrying");
    assertThat(reading(QUEUE).problems()).extracting(Problem::kind).containsExactly(Kind.RETRYING);
  }

  @Test
  void shouldReportExpiredMessagesForTenMinutes() {
    publish("acme", "", new PublishOptions(UNSET, 1_000, "", 0));

    assertThat(after(MINUTE)).isEqualTo("1 message has expired");
    assertThat(after(10 * MINUTE)).isNull();
  }

  @Test
  void shouldKnowTheDeadLetterQueueWhateverItsName() {
    node.createQueue("jobs-dlq");
    set(Target.ofQueue(QUEUE), Setting.DEAD_LETTER_QUEUE, "jobs-dlq");
    work();
    fail("acme", 1);
    assertThat(reading("jobs-dlq").isDeadLetterQueue()).isTrue();
    assertThat(reading(QUEUE).isDeadLetterQueue()).isFalse();
    assertThat(kindsAfter(0)).doesNotContain(Kind.NO_DEAD_LETTER_QUEUE);

    node.accepted(node.services().admin().deleteQueue("jobs-dlq"));
    assertThat(kindsAfter(0)).contains(Kind.NO_DEAD_LETTER_QUEUE);
  }

  /** Advances the time, and returns the worst problem of the overview. */
  private @Nullable String after(long millis) {
    node.scheduler.advanceMillis(millis);
    Problem worst =
        node.accepted(node.services().monitoring().overview(_ -> true, 0, 1))
            .rows()
            .getFirst()
            .problem();
    return worst == null ? null : worst.summary();
  }

  private List<Kind> kindsAfter(long millis) {
    node.scheduler.advanceMillis(millis);
    return explain(null).problems().stream().map(Problem::kind).toList();
  }

  private Diagnosis explain(@Nullable String tenant) {
    return node.accepted(node.services().admin().explain(QUEUE, tenant)).diagnosis();
  }

  private QueueReading reading(String queue) {
    return node
        .accepted(new QueueMonitor(node.services().group(), node.process()).read())
        .queues()
        .stream()
        .filter(each -> each.name().equals(queue))
        .findFirst()
        .orElseThrow();
  }

  private void work() {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 10 * HOUR);
    node.consume(QUEUE, 100, worker);
  }

  private Delivery next() {
    node.scheduler.advanceMillis(10);
    return worker.deliveries().get(settled++);
  }

  private void succeed(int count) {
    for (int i = 0; i < count; i++) {
      publish("zenith", "", PublishOptions.NONE);
      node.accepted(node.ack(next()));
    }
  }

  private void fail(String tenant, int count) {
    for (int i = 0; i < count; i++) {
      publish(tenant, "", PublishOptions.NONE);
      failNext(HOUR);
    }
  }

  private void failNext(long delayMillis) {
    Delivery job = next();
    Settlement nack =
        new Settlement.Nack(
            new LeasedMessage(job.message().id(), job.lease()),
            "error",
            WorkReport.NONE,
            new Verdict.RetryAfter(delayMillis));
    node.accepted(node.services().messaging().settle(SettleInput.of(QUEUE, nack)));
  }

  private BatchKey open(String key, @Nullable BatchKey outer) {
    return new BatchKey(
        QUEUE, key, publish("acme", "", keyed(key).withBatch(outer, 7 * DAY)).toString());
  }

  private static PublishOptions keyed(String key) {
    return PublishOptions.NONE.withKey(key, OnConflict.FAIL);
  }

  private MessageId publish(String tenant, String lane, PublishOptions options) {
    return node.accepted(node.publish(QUEUE, message(tenant, lane, options), 1));
  }

  private static PublishInput.Message message(String tenant, String lane, PublishOptions options) {
    return new PublishInput.Message(
        MessageContent.of(Map.of(), Bytes.EMPTY).withRequestedTenant(tenant).withLane(lane),
        "",
        options);
  }

  private void set(Target target, Setting setting, Object value) {
    node.accepted(node.change(SettingsChange.override(target, Settings.of(setting, value))));
  }
}
