package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Diagnosis;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.Problem.Kind;
import dev.vez.ports.api.ProblemCause;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.delivery.Verdict;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What operators are told about jobs that are declined, hang, hold slots or kill their worker. */
class WorkerProblemsTest {

  private static final String QUEUE = "jobs";
  private static final long MINUTE = 60_000;

  private final TestNode node = TestNode.withQueue(QUEUE);

  @BeforeEach
  void keepLeasesWithoutExtensions() {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 600 * MINUTE);
  }

  @Test
  void shouldNameTheTenantThatHoldsTheSlotsInsteadOfItsVictim() {
    publish("small", "", 1);
    publish("acme", "", 3);
    var _ = new Worker(4);
    publish("zenith", "", 1);
    pass(MINUTE - 1_000);
    assertThat(problems(null)).isEmpty();

    pass(9 * MINUTE);
    assertThat(only(null).summary())
        .isEqualTo("acme holds 3 of 4 slots, and no slot has become free for 9 minutes");
    assertThat(only(null).isCritical()).isFalse();

    pass(2_000);
    assertThat(only(null).isCritical()).isTrue();
    assertThat(only(null).tenant()).isEqualTo("acme");
    assertThat(List.of(worst(), only("zenith"), only("acme")))
        .allMatch(each -> each.kind() == Kind.SLOTS_HELD);
    assertThat(problems("idle")).isEmpty();

    node.crashAndRestart();
    Worker worker = new Worker(0);
    assertThat(only(null).isCritical()).as("with a new leader").isTrue();

    worker.subscription.grant(1);
    pass(1);
    assertThat(problems(null)).isEmpty();
  }

  @Test
  void shouldNotRaiseAnAlarmIfOnlyTheHolderWaitsForASlot() {
    publish("acme", "", 3);
    var _ = new Worker(2);
    set(Target.ofTenant(QUEUE, "paused"), Setting.PAUSED, true);
    publish("paused", "", 1);

    pass(9 * MINUTE);
    assertThat(only(null).kind()).isEqualTo(Kind.BACKLOG);
    pass(2 * MINUTE);
    assertThat(only(null).kind()).isEqualTo(Kind.SLOTS_HELD);
    assertThat(only(null).isCritical()).isFalse();
  }

  @Test
  void shouldNotReportLongJobsForWhichNobodyWaits() {
    publish("acme", "", 2);
    var _ = new Worker(2);
    pass(30 * MINUTE);

    assertThat(problems(null)).isEmpty();
  }

  @Test
  void shouldReportATenantThatHoldsMostSlotsWhileTheRestKeepWorking() {
    publish("acme", "", 2);
    Worker worker = new Worker(3);
    publish("zenith", "", 5);
    pass(9 * MINUTE);
    worker.ack(worker.latest());
    assertThat(only(null).kind()).isEqualTo(Kind.BACKLOG);

    pass(2 * MINUTE);
    worker.ack(worker.latest());
    assertThat(only(null).summary()).isEqualTo("acme holds 2 of 3 slots with long-running jobs");
    assertThat(only(null).isCritical()).isFalse();
  }

  @Test
  void shouldMakeADeclinedTypeCriticalAfterFiveMinutesWithoutItsSuccess() {
    publish("acme", "report", 1);
    Worker old = new Worker(1);
    old.declineReportsFor(5 * MINUTE - 10_000);
    assertThat(only(null).summary())
        .matches("Workers that lack a handler have declined jobs of type report \\d+ times");
    assertThat(only(null).isCritical()).isFalse();

    publish("zenith", "mail", 1);
    old.declineReportsFor(15_000);
    assertThat(worst().isCritical()).as("although another type has succeeded").isTrue();
    assertThat(only("acme").kind()).isEqualTo(Kind.DECLINED);
    assertThat(problems("zenith")).isEmpty();

    old.subscription.close();
    publish("zenith", "report", 1);
    Worker canary = new Worker(1);
    assertThat(canary.latest().tenant()).as("a job that was never declined").isEqualTo("zenith");
    canary.ack(canary.latest());
    assertThat(only(null).isCritical()).isFalse();

    pass(MINUTE);
    canary.ack(canary.latest());
    assertThat(problems(null)).isEmpty();
  }

  @Test
  void shouldKeepReportingADeclinedTypeBetweenRareOffers() {
    publish("acme", "report", 1);
    Worker old = new Worker(1);
    old.declineReportsFor(100 * MINUTE);

    for (int i = 0; i < 12; i++) {
      old.declineReportsFor(MINUTE);
      assertThat(only(null).durationMillis()).isGreaterThan(100 * MINUTE);
    }
    node.accepted(node.services().maintenance().eraseTenant("acme"));
    assertThat(explain(null).causes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"order-7, The lane order-7 of acme", "'', acme"})
  void shouldReportADeclinedJobThatBlocksAnOrderedBacklogAfterTenMinutes(
      String lane, String subject) {
    set(Target.ofQueue(QUEUE), Setting.KEEP_ORDER, true);
    set(Target.ofQueue(QUEUE), Setting.PER_TENANT_CONCURRENCY, 1L);
    publish(content("acme", "report").withLane(lane), 2);
    Worker old = new Worker(1);
    old.declineReportsFor(9 * MINUTE);
    assertThat(kinds()).doesNotContain(Kind.BLOCKED);

    old.declineReportsFor(2 * MINUTE);
    assertThat(kinds()).containsExactly(Kind.DECLINED, Kind.BLOCKED);
    assertThat(problems(null).getLast().summary())
        .isEqualTo(subject + " is blocked by a message that was declined or has lost its worker");
  }

  @Test
  void shouldNotLetADeclinedJobHideTheRetriesOfAnOutage() {
    publish("acme", "report", 1);
    publish("zenith", "mail", 100);
    Worker worker = new Worker(101);
    for (Delivery job : List.copyOf(worker.sink.deliveries()).subList(1, 101)) {
      worker.nack(job, "down", new Verdict.RetryAfter(60 * MINUTE), false);
    }
    pass(4 * MINUTE);
    publish("zenith", "mail", 1);
    worker.ack(worker.latest());
    worker.nack(worker.sink.deliveries().getFirst(), "", new Verdict.Decline(true), false);

    assertThat(kinds()).contains(Kind.DECLINED, Kind.RETRYING);
  }

  @Test
  void shouldNotLetAnAbandonedHandlerHideABacklog() {
    publish("acme", "export", 1);
    Worker worker = new Worker(1);
    publish("zenith", "mail", 2);
    pass(2 * MINUTE);
    worker.nack(worker.latest(), "timed out", null, /* isAbandoned= */ true);

    assertThat(kinds()).containsExactly(Kind.HANDLERS_HANG, Kind.BACKLOG, Kind.RETRYING);
  }

  @Test
  void shouldNotLetASingleLossHideABacklog() {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 10_000L);
    publish("acme", "", 1);
    crash(1);
    var _ = new Worker(0);
    pass(2 * MINUTE);

    assertThat(kinds()).containsExactly(Kind.WORKERS_LOST, Kind.BACKLOG);
  }

  @Test
  void shouldNotLetATenantDisplaceItsOwnSuspect() {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 10_000L);
    publish("hostile", "", 1);
    for (int i = 0; i < 3; i++) {
      crash(1);
    }
    pass(MINUTE);
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 600 * MINUTE);
    Worker worker = new Worker(2);
    for (int i = 0; i < 16; i++) {
      publish("hostile", "type-" + i, 1);
      for (int declines = 0; declines < 4; declines++) {
        worker.nack(worker.latest(), "", new Verdict.Decline(true), false);
        pass(500);
      }
      worker.ack(worker.latest());
    }

    assertThat(worst().summary()).startsWith("A job of hostile may be killing workers");
  }

  @ParameterizedTest
  @EnumSource(names = {"DEAD_LETTER", "DELETE"})
  void shouldNotBlameTheNeighbourOfASuspectThatWasRemoved(ChangeMessage.Action repair) {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 10_000L);
    publish("acme", "", 1);
    publish("zenith", "", 1);
    for (int i = 0; i < 3; i++) {
      crash(2);
    }
    var maintenance = node.services().maintenance();
    Peek peek = new Peek(QUEUE, null, "acme", "", "", 1, false);
    String place = node.accepted(maintenance.peek(peek)).messages().getFirst().place();

    node.accepted(maintenance.changeMessage(QUEUE, place, repair));
    assertThat(losses().isCritical()).isFalse();
    assertThat(explain(null).causes()).isEmpty();

    pass(MINUTE);
    crash(1);
    assertThat(losses().summary()).as("after a loss of its own").startsWith("A job of zenith may");
  }

  @Test
  void shouldShowTheBeginningOfADecodingErrorOnlyToAdmins() {
    publish("acme", "mail", 1);
    Worker worker = new Worker(1);
    worker.nack(worker.latest(), "x".repeat(1_000), new Verdict.Decline(false), false);

    assertThat(only(null).summary())
        .isEqualTo("Workers that cannot decode the payload have declined jobs of type mail once");
    assertThat(explain(null).causes())
        .extracting(ProblemCause::error)
        .containsExactly("x".repeat(300));
    assertThat(explain(null).withoutErrors().causes())
        .extracting(ProblemCause::error)
        .containsExactly("");
    assertThat(node.telemetry.sums())
        .containsEntry("jobs DECLINED", 1L)
        .doesNotContainKey("jobs NACKED");
  }

  @Test
  void shouldNotLetInventedTypesDisplaceThoseOfOtherTenants() {
    publish("acme", "report", 1);
    Worker worker = new Worker(1);
    for (int i = 0; i < 40; i++) {
      publish("hostile", "type-" + i, 1);
    }
    for (int i = 0; i < 41; i++) {
      worker.nack(worker.latest(), "", new Verdict.Decline(true), false);
    }

    assertThat(explain(null).causes())
        .hasSize(16)
        .extracting(ProblemCause::jobType)
        .contains("report");
  }

  @Test
  void shouldNameHungHandlersAndTheirWorkers() {
    var _ = new Worker(0);
    publish("acme", "export", 1);
    Worker worker = new Worker(1);
    publish("zenith", "mail", 2);
    pass(2 * MINUTE);
    worker.nack(worker.latest(), "timed out", null, /* isAbandoned= */ true);
    worker.subscription.setAbandonedHandlers(1);
    worker.ack(worker.latest());
    publish("zenith", "mail", 1);

    assertThat(only(null).summary()).isEqualTo("acme's jobs of type export have hung once");
    assertThat(node.telemetry.sums()).containsEntry("jobs ABANDONED", 1L);
    assertThat(only(null).isCritical()).isFalse();
    assertThat(explain(null).workers())
        .extracting(ConsumerIdentity::abandonedHandlers)
        .containsExactly(1, 0);

    worker.subscription.grant(10);
    pass(10 * MINUTE);
    assertThat(worst().summary()).isEqualTo("1 abandoned handler is still running");
    worker.subscription.setAbandonedHandlers(0);
    assertThat(problems(null)).isEmpty();
  }

  @Test
  void shouldNameAJobThatKillsItsWorkersAndNotItsNeighbour() {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 10_000L);
    set(Target.ofQueue(QUEUE), Setting.MAX_ATTEMPTS, 3L);
    publish("acme", "", 1);
    publish("zenith", "", 1);
    crash(2);
    crash(2);
    assertThat(losses().summary()).isEqualTo("Running jobs have lost their worker 4 times");
    assertThat(losses().isCritical()).isFalse();

    crash(2);
    assertThat(worst().summary()).isEqualTo("2 jobs are suspected of killing their workers");
    assertThat(worst().isCritical()).isTrue();
    assertThat(worst().tenant()).isEmpty();

    set(Target.ofTenant(QUEUE, "zenith"), Setting.PAUSED, true);
    crash(1);
    assertThat(worst().summary())
        .isEqualTo("A job of acme may be killing workers: its worker was lost 4 times");
    for (int i = 4; i < 10; i++) {
      crash(1);
    }
    assertThat(losses().summary())
        .isEqualTo("A job of acme is a dead letter: its worker was lost 10 times");
    assertThat(losses().isCritical()).isFalse();

    set(Target.ofTenant(QUEUE, "zenith"), Setting.PAUSED, false);
    Worker worker = new Worker(1);
    worker.ack(worker.latest());
    assertThat(explain(null).causes()).extracting(ProblemCause::isDead).containsExactly(true);
    pass(60 * MINUTE);
    assertThat(only(null).kind()).isEqualTo(Kind.DEAD_LETTERS);
  }

  @Test
  void shouldClearASuspectThatFailsNormally() {
    set(Target.ofQueue(QUEUE), Setting.VISIBILITY_TIMEOUT, 10_000L);
    publish("acme", "", 1);
    for (int i = 0; i < 3; i++) {
      crash(1);
    }
    assertThat(problems("acme")).extracting(Problem::kind).startsWith(Kind.WORKERS_LOST);
    pass(MINUTE);

    Worker worker = new Worker(1);
    worker.nack(worker.latest(), "error", new Verdict.RetryAfter(60 * MINUTE), false);
    assertThat(explain(null).causes()).isEmpty();
    pass(10 * MINUTE);
    assertThat(problems(null)).extracting(Problem::kind).doesNotContain(Kind.WORKERS_LOST);
  }

  /** Waits until this many jobs are pending, and loses the worker that starts them. */
  private void crash(int jobs) {
    while (node.accepted(node.services().admin().explain(QUEUE, null)).load().workersWanted()
        < jobs) {
      pass(10_000);
    }
    Worker worker = new Worker(jobs);
    worker.subscription.started(worker.latest().lease());
    worker.subscription.disconnected();
    pass(12_000);
  }

  /** A worker of {@code vez.v1}, which grants credit whenever a slot is free. */
  private final class Worker {
    final RecordingSink sink = new RecordingSink().handingOver();
    final Subscription subscription;
    private int handled;

    Worker(int slots) {
      subscription =
          node.subscribe(
              new SubscribeRequest(QUEUE, slots, 0, SubscribeRequest.AtEnd.RELEASE), sink);
      node.scheduler.runReady();
    }

    Delivery latest() {
      node.scheduler.runReady();
      return sink.deliveries().getLast();
    }

    void ack(Delivery job) {
      node.accepted(node.ack(job));
      freeSlot();
    }

    void nack(Delivery job, String error, @Nullable Verdict verdict, boolean isAbandoned) {
      LeasedMessage leased = new LeasedMessage(job.message().id(), job.lease());
      Settlement nack =
          new Settlement.Nack(
              leased, error, WorkReport.NONE, verdict, "", isAbandoned, job.content().type(), -1);
      node.accepted(node.services().messaging().settle(SettleInput.of(QUEUE, nack)));
      freeSlot();
    }

    /** Runs all other types. */
    void declineReportsFor(long millis) {
      for (long passed = 0; passed < millis; passed += 5_000) {
        while (handled < sink.deliveries().size()) {
          Delivery job = sink.deliveries().get(handled++);
          if (job.content().type().equals("report")) {
            nack(job, "", new Verdict.Decline(true), false);
          } else {
            ack(job);
          }
        }
        pass(5_000);
      }
    }

    private void freeSlot() {
      subscription.grant(1);
      pass(10);
    }
  }

  private void pass(long millis) {
    node.scheduler.advanceMillis(millis);
  }

  private void publish(String tenant, String type, int count) {
    publish(content(tenant, type), count);
  }

  private void publish(MessageContent content, int count) {
    List<PublishInput.Message> messages =
        Collections.nCopies(count, new PublishInput.Message(content, ""));
    node.accepted(node.services().messaging().publish(new PublishInput(QUEUE, messages, 1, null)));
  }

  private static MessageContent content(String tenant, String type) {
    return TestNode.ofType(type).withRequestedTenant(tenant);
  }

  private void set(Target target, Setting setting, Object value) {
    node.accepted(node.change(SettingsChange.override(target, Settings.of(setting, value))));
  }

  private Diagnosis explain(@Nullable String tenant) {
    return node.accepted(node.services().admin().explain(QUEUE, tenant)).diagnosis();
  }

  private List<Problem> problems(@Nullable String tenant) {
    return explain(tenant).problems();
  }

  private List<Kind> kinds() {
    return problems(null).stream().map(Problem::kind).toList();
  }

  private Problem only(@Nullable String tenant) {
    assertThat(problems(tenant)).hasSize(1);
    return problems(tenant).getFirst();
  }

  private Problem losses() {
    return problems(null).stream()
        .filter(each -> each.kind() == Kind.WORKERS_LOST)
        .findAny()
        .orElseThrow();
  }

  /** Returns the problem that the overview shows. */
  private Problem worst() {
    return Objects.requireNonNull(
        node.accepted(node.services().monitoring().overview(_ -> true, 0, 1))
            .rows()
            .getFirst()
            .problem());
  }
}
