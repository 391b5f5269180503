package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Diagnosis;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.Problem.Kind;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.Rates;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Incidents in virtual time, and what the overview and the explanation say about them. */
class ProblemsTest {

  private static final String QUEUE = "mail";

  private final TestNode node = TestNode.withQueue(QUEUE);
  private final RecordingSink worker = new RecordingSink().handingOver();
  private int settled;

  @Test
  void shouldKeepReportingABadDeploymentWhileAllMessagesWaitForTheirRetry() {
    publish("acme", 20);
    publish("zenith", 20);
    node.consume(QUEUE, 100, worker);
    node.scheduler.runReady();
    for (Delivery job : worker.deliveries()) {
      retryInAnHour(job, "no template for user " + ++settled);
    }
    node.scheduler.advanceMillis(600_000);

    Diagnosis diagnosis = explain(null);
    assertThat(diagnosis.rates().failed()).isZero();
    assertThat(diagnosis.kinds().retrying()).isEqualTo(40);
    assertThat(diagnosis.scheduled()).isZero();
    assertThat(diagnosis.workers()).containsExactly(RecordingSink.CONSUMER);
    assertThat(diagnosis.problems()).containsExactly(worst());
    assertThat(worst().summary()).isEqualTo("40 of the last 40 attempts failed");
    assertThat(worst().isCritical()).isTrue();
    assertThat(worst().tenant()).isEmpty();
    assertThat(worst().durationMillis()).isBetween(600_000L, 610_000L);
    assertThat(diagnosis.errors())
        .singleElement()
        .satisfies(
            group -> {
              assertThat(group.pattern()).isEqualTo("no template for user *");
              assertThat(group.example()).isEqualTo("no template for user 40");
              assertThat(group.count()).isEqualTo(40);
              assertThat(group.tenants()).containsExactlyInAnyOrder("acme", "zenith");
            });
    assertThat(explain("other").errors()).isEmpty();

    node.crashAndRestart();
    assertThat(worst().summary()).isEqualTo("40 messages are retrying");
  }

  @Test
  void shouldNameAFailingTenantAmongHealthyOnes() {
    node.consume(QUEUE, 100, worker);
    for (int i = 0; i < 10; i++) {
      publish("acme", 9);
      ackAll();
      publish("zenith", 1);
      node.scheduler.runReady();
      retryInAnHour(worker.deliveries().get(settled++), "invalid token");
    }

    assertThat(worst().summary()).isEqualTo("10 of the last 10 attempts of zenith failed");
    assertThat(worst().tenant()).isEqualTo("zenith");
    assertThat(explain("zenith").problems())
        .extracting(Problem::kind)
        .containsExactly(Kind.FAILING);
    assertThat(explain("acme").problems()).isEmpty();

    publish("zenith", 40);
    ackAll();
    assertThat(explain(null).problems()).as("after the fix").isEmpty();
  }

  @Test
  void shouldEndAnIncidentInAQueueWithLittleTraffic() {
    set(Target.ofQueue(QUEUE), Setting.MAX_PER_CONSUMER, 1L);
    node.consume(QUEUE, 1, worker);
    publish("acme", 1);
    for (int i = 0; i < 8; i++) {
      failNext(new Verdict.RetryAfter(0));
    }
    ackAll();
    node.scheduler.advanceMillis(86_400_000);

    publish("acme", 2);
    assertThat(explain(null).problems()).isEmpty();
    assertThat(explain("acme").problems()).isEmpty();
    failNext(new Verdict.RetryAfter(0));
    assertThat(explain(null).problems()).as("after a single failure").isEmpty();
  }

  @Test
  void shouldNotBlameATenantForTheRetriesOfAnother() {
    node.consume(QUEUE, 100, worker);
    publish("acme", 50);
    ackAll();
    publish("zenith", 6);
    for (int i = 0; i < 6; i++) {
      failNext(new Verdict.Permanent());
    }
    assertThat(worst().tenant()).isEqualTo("zenith");
    node.scheduler.advanceMillis(86_400_000);

    publish("acme", 1);
    failNext(new Verdict.RetryAfter(60_000));

    assertThat(explain(null).problems()).extracting(Problem::tenant).doesNotContain("zenith");
  }

  @Test
  void shouldCountTheTimeWithoutAWorkerFromTheLastJob() {
    publish("acme", 5);
    node.scheduler.advanceMillis(3_600_000);
    node.consume(QUEUE, 1, worker);
    node.scheduler.runReady();
    worker.close();
    node.scheduler.advanceMillis(600_000);

    assertThat(worst().kind()).isEqualTo(Kind.NO_WORKER);
    assertThat(worst().durationMillis()).isBetween(500_000L, 610_000L);
    node.crashAndRestart();
    assertThat(worst().durationMillis()).as("all that a new leader knows").isLessThan(10_000);
  }

  @Test
  void shouldNotSayThatWorkersAreBusyAfterTheyHaveCrashed() {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 3_600_000L);
    set(Target.ofQueue(QUEUE), Setting.MAX_PER_CONSUMER, 1L);
    publish("acme", 2);
    node.consume(QUEUE, 1, worker);
    node.scheduler.advanceMillis(90_000);
    assertThat(worst().summary()).isEqualTo("acme is waiting for a free worker");

    node.crashAndRestart();

    assertThat(worst().summary()).isEqualTo("acme is waiting for a worker, but none is connected");
  }

  @Test
  void shouldNotCallTheLettersOfASharedDeadLetterQueueItsOwn() {
    node.createQueue("parking");
    set(Target.ofQueue(QUEUE), Setting.DEAD_LETTER_QUEUE, "parking");
    node.published("parking", "of another queue");

    assertThat(worst().summary()).isEqualTo("1 message is in the dead-letter queue parking");
  }

  @Test
  void shouldRankQueuesAndShareTheRankingForTwoSeconds() {
    for (String name : List.of("a-idle", "b-paused", "c-idle")) {
      node.createQueue(name);
    }
    set(Target.ofQueue("b-paused"), Setting.PAUSED, true);
    node.published("b-paused", "x");
    node.published("a-idle.dlq", "dead");
    publish("acme", 1);
    node.scheduler.advanceMillis(90_000);

    Monitoring.Overview overview = overview(0, 0);
    assertThat(overview.rows())
        .extracting(Monitoring.Row::name)
        .containsExactly(QUEUE, "b-paused", "a-idle", "c-idle");
    assertThat(overview.withProblems()).isEqualTo(3);
    assertThat(overview.rows().getFirst().longestWaitMillis()).isBetween(90_000L, 91_000L);
    assertThat(worst().kind()).isEqualTo(Kind.NO_WORKER);
    assertThat(worst().durationMillis()).isBetween(90_000L, 95_000L);
    assertThat(
            node.accepted(node.services().admin().explain("a-idle.dlq", null))
                .diagnosis()
                .problems())
        .as("dead letters need no worker")
        .isEmpty();

    node.createQueue("d-new");
    assertThat(overview(1, 2).rows())
        .extracting(Monitoring.Row::name)
        .containsExactly("b-paused", "a-idle");
    assertThat(overview(0, 0).total()).isEqualTo(4);
    node.scheduler.advanceMillis(2_000);
    assertThat(overview(0, 0).total()).isEqualTo(5);
    assertThat(node.rejected(node.services().monitoring().overview(_ -> true, 0, 201)))
        .isInstanceOf(Rejection.InvalidArgument.class);
  }

  @Test
  void shouldPointToAHungJobAtALimitOfOne() {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 36_000_000L);
    set(Target.ofQueue(QUEUE), Setting.PER_TENANT_CONCURRENCY, 1L);
    publish("acme", 2);
    node.consume(QUEUE, 10, worker);
    assertThat(explain(null).problems()).isEmpty();

    node.scheduler.advanceMillis(300_000);
    assertThat(worst().summary())
        .isEqualTo("acme is at its concurrency limit (1 of 1 running, the oldest for 5 minutes)");

    node.scheduler.advanceMillis(3 * 3_600_000);
    assertThat(worst().summary()).isEqualTo("A job of acme has been running for 3 hours");
    assertThat(worst().isCritical()).isTrue();
    assertThat(explain("acme").lastStarts()).as("no basis").isEmpty();
  }

  @Test
  void shouldNameTheSharedLimitThatHoldsATenantBack() {
    set(Target.ofQueue(QUEUE), Setting.SHARED_LIMITS, List.of("llm"));
    set(Target.ofLimit("llm"), Setting.CONCURRENCY, 1L);
    publish("acme", 2);
    node.consume(QUEUE, 10, worker);
    node.scheduler.advanceMillis(6_000);

    assertThat(worst().kind()).isEqualTo(Kind.SHARED_LIMIT);
    assertThat(worst().tenant()).isEqualTo("acme");
    assertThat(worst().sharedLimit()).isEqualTo("llm");
  }

  /** The small tenant finishes first, and the large one then gets all 10 jobs per second. */
  @Test
  void shouldEstimateRangesThatContainTheTrueTimes() {
    publish("large", 1_000);
    publish("small", 300);
    assertThat(explain("small").lastStarts()).as("without a worker").isEmpty();
    set(Target.ofQueue(QUEUE), Setting.MAX_PER_CONSUMER, 1L);
    node.consume(QUEUE, 1, worker);
    work(20);

    Diagnosis now = node.accepted(node.services().admin().explainLongestWaits(QUEUE)).diagnosis();
    assertThat(now.rates().succeeded()).isCloseTo(10, within(1.0));
    assertThat(now.rates().backlogChange()).isCloseTo(-10, within(2.0));
    assertThat(now.tenantRates().getOrDefault("small", Rates.NONE).succeeded())
        .isCloseTo(5, within(0.5));
    assertCloseAround(now.rates().emptyIn(), 110);
    assertCloseAround(now.lastStarts().get("small"), 40);
    assertCloseAround(now.lastStarts().get("large"), 110);

    set(Target.ofQueue(QUEUE), Setting.PAUSED, true);
    assertThat(explain("small").lastStarts()).isEmpty();
    assertThat(explain(null).rates().emptyIn()).isNull();
  }

  /** The worker is always busy, so the limited tenant often has a token and waits for its turn. */
  @Test
  void shouldNotLoseSightOfALimitedTenantInABusyQueue() {
    set(Target.ofQueue(QUEUE), Setting.SHARED_LIMITS, List.of("api:{tenant}"));
    node.accepted(node.services().config().setConfig("throttle.api:slow", "1,1"));
    set(Target.ofQueue(QUEUE), Setting.MAX_PER_CONSUMER, 1L);
    publish("slow", 600);
    for (String tenant : List.of("a", "b", "c", "d")) {
      publish(tenant, 200);
    }
    node.consume(QUEUE, 1, worker);
    work(30);

    for (int i = 0; i < 30; i++) {
      finishOne();
      assertThat(explain("slow").problems())
          .extracting(Problem::sharedLimit)
          .containsExactly("api:slow");
    }
    assertCloseAround(explain("slow").rates().emptyIn(), 567);
  }

  /** Whenever a job of the tenant ends, the next turns belong to other tenants. */
  @ParameterizedTest
  @CsvSource({
    "CONCURRENCY, 1, slow is at its concurrency limit",
    "RATE, 1000000, slow is at its rate limit"
  })
  void shouldKeepNamingTheOwnLimitOfATenantInABusyQueue(Setting limit, long value, String summary) {
    set(Target.ofTenant(QUEUE, "slow"), limit, value);
    set(Target.ofQueue(QUEUE), Setting.MAX_PER_CONSUMER, 1L);
    publish("slow", 600);
    for (String tenant : List.of("a", "b", "c", "d")) {
      publish(tenant, 100);
    }
    node.consume(QUEUE, 1, worker);
    work(30);

    for (int i = 0; i < 20; i++) {
      finishOne();
      Diagnosis slow = explain("slow");
      assertThat(slow.problems())
          .extracting(Problem::summary)
          .singleElement()
          .asString()
          .startsWith(summary);
      assertThat(Objects.requireNonNull(slow.lastStarts().get("slow")).earliestMillis())
          .as("at most 2 of 10 jobs per second")
          .isGreaterThan(150_000);
    }
  }

  @Test
  void shouldReportABlockedLaneWhileItsTenantHasOtherWork() {
    node.accepted(node.services().maintenance().pause(QUEUE, "acme", "slow", 600_000));
    MessageContent held =
        MessageContent.of(Map.of(), Bytes.EMPTY).withRequestedTenant("acme").withLane("slow");
    node.accepted(node.publish(QUEUE, new PublishInput.Message(held, ""), 1));
    node.scheduler.advanceMillis(120_000);
    set(Target.ofQueue(QUEUE), Setting.MAX_PER_CONSUMER, 1L);
    node.consume(QUEUE, 1, worker);
    publish("acme", 5);

    assertThat(worst().summary()).isEqualTo("acme is waiting for its lanes");
    assertThat(worst().durationMillis()).isBetween(120_000L, 121_000L);
    assertThat(explain("acme").problems())
        .extracting(Problem::summary)
        .containsExactly(worst().summary());
    assertThat(explain("zenith").problems()).isEmpty();
  }

  @Test
  void shouldAnswerTheOverviewWhileAndAfterTheNodeStops() {
    Monitoring monitoring = node.services().monitoring();
    CompletionStage<Result<Monitoring.Overview>> open = monitoring.overview(_ -> true, 0, 0);

    node.stop();

    assertThat(open.toCompletableFuture()).isCompleted();
    assertThat(monitoring.overview(_ -> true, 0, 0).toCompletableFuture())
        .isCompletedWithValue(Result.rejected(new Rejection.Draining()));
  }

  @Test
  void shouldNotPredictTheEndOfABacklogInAPausedLane() {
    node.accepted(node.services().maintenance().pause(QUEUE, "acme", "slow", 600_000));
    MessageContent held =
        MessageContent.of(Map.of(), Bytes.EMPTY).withRequestedTenant("acme").withLane("slow");
    node.accepted(
        node.services()
            .messaging()
            .publish(PublishInput.of(QUEUE, new PublishInput.Message(held, ""), 1)));
    publish("acme", 200);
    assertThat(explain("acme").lastStarts()).as("without a worker").isEmpty();
    set(Target.ofQueue(QUEUE), Setting.MAX_PER_CONSUMER, 1L);
    node.consume(QUEUE, 1, worker);
    work(20);

    assertThat(explain("acme").lastStarts()).isEmpty();
    assertThat(explain("acme").rates().emptyIn()).isNull();
    assertThat(explain(null).rates().emptyIn()).isNull();
    assertThat(explain(null).problems()).extracting(Problem::tenant).containsExactly("acme");
    assertThat(worst().kind()).isEqualTo(Kind.TENANT_LIMIT);
  }

  @Test
  void shouldSeeThatABacklogGrows() {
    set(Target.ofQueue(QUEUE), Setting.MAX_PER_CONSUMER, 1L);
    node.consume(QUEUE, 1, worker);
    for (int second = 0; second < 70; second++) {
      publish("acme", 15);
      work(1);
    }

    Rates rates = explain(null).rates();
    assertThat(rates.published()).isCloseTo(15, within(1.0));
    assertThat(rates.backlogChange()).isCloseTo(5, within(1.0));
    assertThat(rates.emptyIn()).isNull();
    assertThat(rates.history().getLast()).isEqualTo(new Rates.Period(75, 50, 0));
  }

  @Test
  void shouldReportALowDiskAndAnOldBackup() {
    assertThat(health()).isEmpty();
    long seconds = node.process().wallMillis() / 1_000;
    node.accepted(
        node.services().config().setConfig("backup.latest", Long.toString(seconds - 3 * 86_400)));
    node.freeSpace.leave(TestNode.OPTIONS.diskReserveBytes() * 3 / 2);
    node.scheduler.advanceMillis(2_000);

    assertThat(health())
        .extracting(Problem::summary)
        .containsExactly("The disk is nearly full", "The latest backup is 3 days old");
  }

  private static void assertCloseAround(Rates.@Nullable Estimate estimate, long seconds) {
    Rates.Estimate range = Objects.requireNonNull(estimate);
    assertThat(range.earliestMillis()).isBetween(seconds * 500, seconds * 1_000);
    assertThat(range.latestMillis()).isBetween(seconds * 1_000, seconds * 3_000);
  }

  /** Finishes 10 jobs per second. */
  private void work(int seconds) {
    for (int i = 0; i < 10 * seconds; i++) {
      finishOne();
    }
  }

  private void finishOne() {
    node.scheduler.advanceMillis(100);
    node.accepted(node.ack(worker.deliveries().get(settled++)));
  }

  private void ackAll() {
    node.scheduler.runReady();
    while (settled < worker.deliveries().size()) {
      node.accepted(node.ack(worker.deliveries().get(settled++)));
    }
  }

  private void failNext(Verdict verdict) {
    node.scheduler.advanceMillis(10);
    nack(worker.deliveries().get(settled++), "error", verdict);
  }

  private void retryInAnHour(Delivery job, String error) {
    nack(job, error, new Verdict.RetryAfter(3_600_000));
  }

  private void nack(Delivery job, String error, Verdict verdict) {
    Settlement nack =
        new Settlement.Nack(
            new LeasedMessage(job.message().id(), job.lease()), error, WorkReport.NONE, verdict);
    node.accepted(node.services().messaging().settle(SettleInput.of(QUEUE, nack)));
  }

  private void publish(String tenant, int count) {
    PublishInput.Message message =
        new PublishInput.Message(
            MessageContent.of(Map.of(), Bytes.EMPTY).withRequestedTenant(tenant), "");
    node.accepted(
        node.services()
            .messaging()
            .publish(new PublishInput(QUEUE, Collections.nCopies(count, message), 1, null)));
  }

  private void set(Target target, Setting setting, Object value) {
    node.accepted(node.change(SettingsChange.override(target, Settings.of(setting, value))));
  }

  private Diagnosis explain(@Nullable String tenant) {
    return node.accepted(node.services().admin().explain(QUEUE, tenant)).diagnosis();
  }

  private Monitoring.Overview overview(long offset, long limit) {
    return node.accepted(node.services().monitoring().overview(_ -> true, offset, limit));
  }

  private Problem worst() {
    return Objects.requireNonNull(overview(0, 1).rows().getFirst().problem());
  }

  private List<Problem> health() {
    return node.accepted(node.services().monitoring().health()).problems();
  }
}
