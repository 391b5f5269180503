package dev.vez.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Counts;
import dev.vez.domain.id.LeaseId;
import dev.vez.systemtests.harness.JobChecker.Rule;
import dev.vez.systemtests.harness.JobEvent.Action;
import dev.vez.systemtests.harness.JobEvent.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Histories that break each rule, and histories of slow machines that only seem to. */
class JobCheckerTest {

  private static final String SINGLE = "SINGLE/1/0";
  private static final String SCHEDULED = "SCHEDULED/1/0";

  private final List<Event> events = new ArrayList<>();
  private long now;
  private long runs;
  private long requests;

  @Test
  void shouldAcceptAndExerciseEveryRule() {
    add(new JobEvent.Published(Task.parse(SINGLE), "a"));
    extendRunningJob();
    end("a", Result.SUCCEEDED);
    confirm(request(Action.ACK, 1));
    complete("ORDERED/1/0", "b", 2);
    complete("ORDERED/1/1", "c", 3);
    complete("STEP/1/0", "d", 4);
    completeStep("e", 5, runs);
    complete(SCHEDULED, "f", 6);
    complete(SCHEDULED, "g", 7);
    completeMembers();
    completeFollowUp("h", 20, new Counts(0, 1, 1, 0, false));

    assertBroken();
    assertThat(JobChecker.check(events)).allMatch(rule -> rule.judged() > 0);
  }

  @Test
  void shouldFindTaskThatWasNeverDelivered() {
    add(new JobEvent.Published(Task.parse(SINGLE), "a"));

    assertBroken(Rule.NO_LOSS);
  }

  @Test
  void shouldFindTaskThatWasNotRetried() {
    deliver(SINGLE, "a", 1);
    run("a", Result.RETRY);

    assertBroken(Rule.NO_LOSS);
  }

  @Test
  void shouldFindErrorOfClient() {
    add(new JobEvent.Failed("outcome unknown"));

    assertBroken(Rule.NO_LOSS);
  }

  @Test
  void shouldFindDuplicateOfRetriedPublish() {
    complete(SINGLE, "a", 1);
    add(new JobEvent.Published(Task.parse(SINGLE), "b"));

    assertBroken(Rule.NO_DUPLICATES);
  }

  @Test
  void shouldFindTwoRunsOfOneDelivery() {
    complete(SINGLE, "a", 1);
    run("a", Result.SUCCEEDED);

    assertBroken(Rule.NO_DUPLICATES);
  }

  @Test
  void shouldFindLeaseThatWasDeliveredTwice() {
    complete(SINGLE, "a", 1);
    deliver(SINGLE, "a", 1);

    assertBroken(Rule.NO_DUPLICATES);
  }

  @Test
  void shouldFindDeliveryAfterConfirmedAck() {
    complete(SINGLE, "a", 1);
    confirm(request(Action.ACK, 1));
    deliver(SINGLE, "a", 2);

    assertBroken(Rule.ACKS);
  }

  @Test
  void shouldFindTwoConfirmedAcks() {
    complete(SINGLE, "a", 1);
    complete(SINGLE, "a", 2);
    confirm(request(Action.ACK, 1));
    confirm(request(Action.ACK, 2));

    assertBroken(Rule.ACKS);
  }

  @Test
  void shouldAcceptDeliveryAfterUnconfirmedAck() {
    complete(SINGLE, "a", 1);
    request(Action.ACK, 1);
    complete(SINGLE, "a", 2);

    assertBroken();
  }

  @Test
  void shouldAcceptDelayedDeliveryWhoseCreditIsOlderThanAck() {
    complete(SINGLE, "a", 1);
    long creditAt = now;
    confirm(request(Action.ACK, 1));
    add(new JobEvent.Delivered(Task.parse(SINGLE), "a", lease(2), creditAt, 0, null));

    assertBroken();
  }

  @Test
  void shouldFindSecondLeaseWhileExtendedLeaseIsValid() {
    extendRunningJob();
    elapse(1_000);
    complete(SINGLE, "a", 2);

    assertBroken(Rule.EXTENSIONS);
  }

  @Test
  void shouldCountExtensionFromItsRequestInsteadOfItsResponse() {
    deliver(SINGLE, "a", 1);
    start("a");
    long extension = request(Action.EXTEND, 1);
    elapse(2_000);
    confirm(extension);
    complete(SINGLE, "a", 2);

    assertBroken();
  }

  @Test
  void shouldAcceptSecondLeaseAfterUnconfirmedExtension() {
    deliver(SINGLE, "a", 1);
    start("a");
    request(Action.EXTEND, 1);
    complete(SINGLE, "a", 2);

    assertBroken();
  }

  @Test
  void shouldAcceptSecondLeaseAfterUnconfirmedNack() {
    extendRunningJob();
    request(Action.RETURN, 1);
    complete(SINGLE, "a", 2);

    assertBroken();
  }

  @Test
  void shouldAcceptReturnOfExtendedMessageThatHasNotStarted() {
    deliver(SINGLE, "a", 1);
    start("a");
    deliver(SINGLE, "a", 2);
    confirm(request(Action.EXTEND, 2));
    complete(SINGLE, "a", 3);

    assertBroken();
  }

  @Test
  void shouldAcceptDelayedDeliveryOfEarlierLease() {
    extendRunningJob();
    complete(SINGLE, "a", 0);

    assertBroken();
  }

  @Test
  void shouldFindSecondFollowUp() {
    completeMembers();
    completeFollowUp("f", 20, new Counts(0, 1, 1, 0, false));
    completeFollowUp("g", 21, new Counts(0, 1, 1, 0, false));

    assertBroken(Rule.BATCHES);
  }

  @Test
  void shouldFindFollowUpBeforeItsMembers() {
    completeFollowUp("f", 1, new Counts(0, 1, 1, 0, false));
    completeMembers();

    assertBroken(Rule.BATCHES);
  }

  @ParameterizedTest
  @CsvSource({"1,1,1,0,false", "0,2,1,0,false", "0,2,0,0,false", "0,1,1,1,false", "0,1,1,0,true"})
  void shouldFindWrongCounts(
      long unfinished, long succeeded, long failed, long dropped, boolean allSucceeded) {
    completeMembers();
    completeFollowUp("f", 20, new Counts(unfinished, succeeded, failed, dropped, allSucceeded));

    assertBroken(Rule.BATCHES);
  }

  @Test
  void shouldFindForkOfChain() {
    complete("STEP/1/0", "a", 1);
    completeStep("b", 2, 1);
    completeStep("c", 3, 1);

    assertBroken(Rule.CHAINS);
  }

  @Test
  void shouldFindStepThatFailedRunHasPublished() {
    deliver("STEP/1/0", "a", 1);
    run("a", Result.RETRY);
    complete("STEP/1/0", "a", 2);
    completeStep("b", 3, 1);

    assertBroken(Rule.CHAINS);
  }

  @Test
  void shouldFindStepThatWasPublishedWithoutAck() {
    complete("STEP/1/0", "a", 1);
    completeStep("b", 2, 1);
    complete("STEP/1/0", "a", 3);

    assertBroken(Rule.CHAINS);
  }

  @Test
  void shouldFindOverlappingRunsOfSchedule() {
    deliver(SCHEDULED, "a", 1);
    complete(SCHEDULED, "b", 2);
    run("a", Result.SUCCEEDED);

    assertBroken(Rule.SCHEDULES);
  }

  @Test
  void shouldFindRepeatedRunOfSchedule() {
    completeRun("a", 1, 1_000);
    completeRun("b", 2, 1_000);

    assertBroken(Rule.SCHEDULES);
  }

  @Test
  void shouldIgnoreLookupOfRunThatHasAlreadyEnded() {
    completeRun("a", 1, 1_000);
    completeRun("b", 2, 2_000);
    add(new JobEvent.Planned("a", 2_000));

    assertBroken();
  }

  @ParameterizedTest
  @EnumSource(names = {"RETRY", "SUCCEEDED"})
  void shouldFindJobOfLaneThatIsLeasedAfterItsSuccessor(Result first) {
    deliver("ORDERED/1/0", "a", 1);
    run("a", first);
    complete("ORDERED/1/1", "b", 2);
    complete("ORDERED/1/0", "a", 3);

    assertBroken(Rule.LANES);
  }

  @Test
  void shouldAcceptDelayedDeliveryOfExpiredLeaseInLane() {
    complete("ORDERED/1/0", "a", 2);
    complete("ORDERED/1/1", "b", 3);
    deliver("ORDERED/1/0", "a", 1);

    assertBroken();
  }

  private void assertBroken(Rule... expected) {
    List<Findings> findings = JobChecker.check(events);
    assertThat(Rule.values())
        .filteredOn(
            rule -> !findings.get(List.of(Rule.values()).indexOf(rule)).violations().isEmpty())
        .as("%s", findings)
        .containsExactly(expected);
  }

  private void extendRunningJob() {
    deliver(SINGLE, "a", 1);
    start("a");
    confirm(request(Action.EXTEND, 1));
  }

  private void completeMembers() {
    add(new JobEvent.Published(Task.parse("MEMBER/1/0"), ""));
    add(new JobEvent.Published(Task.parse("MEMBER/1/1"), ""));
    complete("MEMBER/1/0", "m", 10);
    deliver("MEMBER/1/1", "n", 11);
    run("n", Result.DEAD);
  }

  private void completeFollowUp(String id, int lease, Counts counts) {
    deliver("FOLLOW_UP/1/0", id, lease, 0, counts);
    run(id, Result.SUCCEEDED);
  }

  private void completeStep(String id, int lease, long parentRun) {
    deliver("STEP/1/1", id, lease, parentRun, null);
    run(id, Result.SUCCEEDED);
  }

  private void completeRun(String id, int lease, long plannedMillis) {
    deliver(SCHEDULED, id, lease);
    start(id);
    add(new JobEvent.Planned(id, plannedMillis));
    end(id, Result.SUCCEEDED);
  }

  private void complete(String task, String id, int lease) {
    deliver(task, id, lease);
    run(id, Result.SUCCEEDED);
  }

  private void deliver(String task, String id, int lease) {
    deliver(task, id, lease, 0, null);
  }

  private void deliver(String task, String id, int lease, long parentRun, @Nullable Counts counts) {
    add(new JobEvent.Delivered(Task.parse(task), id, lease(lease), now, parentRun, counts));
  }

  private void run(String id, Result result) {
    start(id);
    end(id, result);
  }

  private void start(String id) {
    add(new JobEvent.Started(++runs, id));
  }

  private void end(String id, Result result) {
    add(new JobEvent.Ended(runs, id, result));
  }

  private long request(Action action, int lease) {
    add(new JobEvent.Requested(++requests, action, lease(lease), 2_000));
    return requests;
  }

  private void confirm(long request) {
    add(new JobEvent.Confirmed(request));
  }

  private void add(JobEvent event) {
    events.add(new Event.OfJob(now, event));
    elapse(1);
  }

  private void elapse(long millis) {
    now += TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private static LeaseId lease(int number) {
    return new LeaseId(1, number);
  }
}
