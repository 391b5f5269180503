package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.EraseTenant;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowLimits;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Batches, schedules, kept outcomes and lanes together with what operators do, on a few shared
 * names and with several commands in each entry.
 */
class MixedJobsTest {
  private static final int SEEDS = Integer.getInteger("vez.seeds", 10);
  private static final List<String> NAMES = List.of("n0", "n1", "n2", "n3", "n4");
  private static final List<String> TENANTS = List.of("a", "b");

  @Test
  void shouldRemoveAnExpiredHolderOnceIfAPurgeAndARedriveReachIt() {
    GroupFixture group = GroupFixture.withDeadLetters();
    NewMessage dead =
        group
            .message("a", 1)
            .with(new Publication.Message(0, 0, "job", 0, 0, null, OnConflict.FAIL));
    group.apply(new PublishMessages(QUEUE, List.of(dead)));
    group.attach(1);
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.DeadLetter()));
    NewMessage holder =
        group
            .message("a", 1)
            .with(new Publication.Message(0, 1, "job", 0, 0, null, OnConflict.FAIL));
    QueueId target = new QueueId(2, 0); // Its sweep is due after that of the dead letters.
    group.applyChange(new CatalogueChange.CreateQueue(new QueueRecord(target, 30_000)));
    group.apply(new PublishMessages(target, List.of(group.message("a", 1), holder)));
    group.advance(10_000);

    group.apply(new StartSweep(target, new SweepTask.Purge(null, Long.MAX_VALUE)));
    group.apply(new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(target, 0, null, null, 0)));
    group.apply(new Tick());

    assertThat(group.waiting(target))
        .extracting(it -> it.message().id())
        .containsExactly(dead.id());
    assertThat(group.store.all(UniqueKeyRecord.class))
        .extracting(UniqueKeyRecord::newest)
        .containsExactly(dead.id());
  }

  @Test
  void shouldLetARedrivenMessageTakeItsKeyBackFromItsOutcome() {
    GroupFixture group = GroupFixture.withDeadLetters();
    Publication kept = new Publication.Message(0, 0, "job", 0, 60_000, null, OnConflict.REPLACE);
    NewMessage first = group.message("a", 1).with(kept);
    group.apply(new PublishMessages(QUEUE, List.of(first)));
    group.attach(2);
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.DeadLetter()));
    group.apply(new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 0, null, null, 0)));
    group.apply(new Tick());
    Deliver redriven = group.takeDelivered().getFirst();
    JobStatus status =
        group.machine.queries().status(QUEUE, JobRef.ofKey("job"), group.nowMicros).orElseThrow();

    NewMessage second = group.message("a", 1).with(kept);
    group.apply(new PublishMessages(QUEUE, List.of(second)));
    group.apply(nack(redriven));

    assertThat(group.waiting(QUEUE))
        .extracting(it -> it.message().id())
        .containsExactly(second.id());
    assertThat(group.store.all(JobRecord.class))
        .extracting(JobRecord::details)
        .containsExactly(JobDetails.Outcome.REPLACED, JobDetails.NONE);
    assertThat(status.state()).isEqualTo(JobStatus.State.RUNNING);
  }

  @Test
  void shouldKeepNamesAndCountsConsistentAndLeaveNoRow() {
    for (int seed = 0; seed < SEEDS; seed++) {
      try {
        new Run(seed).run();
      } catch (RuntimeException | AssertionError failure) {
        throw new AssertionError("Seed " + seed, failure);
      }
    }
  }

  @Test
  void shouldEraseATenantWhateverElseHappensMeanwhile() {
    for (int seed = 0; seed < SEEDS; seed++) {
      try {
        new Run(seed).erase();
      } catch (RuntimeException | AssertionError failure) {
        throw new AssertionError("Seed " + seed, failure);
      }
    }
  }

  private static final class Run {
    private final Random random;
    private final GroupFixture group;
    private final List<BatchRef> batches = new ArrayList<>();
    private final List<ScheduleDue> due = new ArrayList<>();
    private List<String> tenants = TENANTS;

    Run(int seed) {
      random = new Random(seed);
      group =
          GroupFixture.withDeadLetters(
              new GroupSettings(1, 1_000, 1_000, 1_000, 100, 1 + seed % 5, 3),
              /* isReopening= */ seed % 2 == 0);
      group.set(QUEUE, Setting.KEEP_ORDER, seed % 3 == 0);
    }

    void run() {
      for (int entry = 0; entry < 150; entry++) {
        applyAny();
      }
      end();
    }

    /** Erases "a", whose producers have stopped, while all other commands continue. */
    void erase() {
      for (int entry = 0; entry < 60; entry++) {
        applyAny();
      }
      tenants = List.of("b");
      apply(List.of(new EraseTenant("a")));
      group.takeDelivered();
      for (int entry = 0; entry < 1_000 && isErasing(); entry++) {
        applyAny();
      }
      assertThat(isErasing()).isFalse();
      assertThat(group.takeDeliveredKeys()).doesNotContain("a");
      assertThat(group.store.all(StateRecord.class))
          .filteredOn(it -> it.toString().contains("tenant=a,"))
          .isEmpty();
      end();
    }

    private boolean isErasing() {
      return group.store.all(GroupRecord.class).getFirst().erasure() != null;
    }

    private void applyAny() {
      List<Command> commands = new ArrayList<>();
      for (int i = random.nextInt(6); i >= 0; i--) {
        commands.add(command());
      }
      group.advance(random.nextInt(700_000));
      apply(commands);
    }

    private void apply(List<Command> commands) {
      for (Effect effect : group.applyAll(commands).effects()) {
        if (effect instanceof ScheduleDue schedule) {
          due.add(schedule);
        }
      }
      checkNames();
    }

    private Command command() {
      List<LeaseRecord> leases = group.store.all(LeaseRecord.class);
      int kind = random.nextInt(leases.isEmpty() ? 26 : 42);
      if (kind >= 26) {
        return settlement(any(leases));
      }
      return switch (kind) {
        case 0 -> cancel();
        case 1, 2 ->
            batches.isEmpty() ? new Tick() : new CloseBatch(recentBatch(), random.nextInt(3) == 0);
        case 3 -> new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 0, null, null, 0));
        case 4 -> new StartSweep(QUEUE, sweep());
        case 5, 6 -> changeOne();
        case 7, 8 -> due.isEmpty() ? new Tick() : answer(due.removeLast());
        case 9 ->
            new PauseDeliveries(
                QUEUE, any(tenants), any(List.of("", "lane")), millis(), Long.MAX_VALUE);
        case 10, 11, 12, 13, 14, 15 ->
            new AttachConsumer(QUEUE, new ConsumerId(1, random.nextInt(1, 1 << 30)), 1);
        case 16 ->
            new ChangeBatch(QUEUE, any(NAMES), null, any(List.of(ChangeBatch.Action.values())));
        case 17 ->
            new ChangeSchedule(QUEUE, any(NAMES), any(List.of(ChangeSchedule.Action.values())));
        case 18 ->
            new StartSweep(
                QUEUE, new SweepTask.Retry(any(tenants), any(List.of("", "lane")), "it broke"));
        case 19 -> declare();
        default -> publish();
      };
    }

    private Command cancel() {
      List<JobRecord> jobs = group.store.all(JobRecord.class);
      boolean isByKey = jobs.isEmpty() || random.nextBoolean();
      return new CancelMessages(
          QUEUE, List.of(isByKey ? JobRef.ofKey(any(NAMES)) : JobRef.ofId(any(jobs).id())));
    }

    private Command declare() {
      var schedule = new Publication.Schedule(any(NAMES), Recurrence.every(1_000), 1_000, -1);
      return new DeclareSchedules(
          QUEUE,
          List.of(message().with(schedule)),
          Long.MAX_VALUE,
          random.nextInt(1, 9),
          any(List.of(DeclareSchedules.Mode.values())));
    }

    private SweepTask sweep() {
      return any(
          List.of(
              new SweepTask.Purge(null, Long.MAX_VALUE),
              new SweepTask.Purge(tenants.getFirst(), Long.MAX_VALUE, false, "lane"),
              SweepTask.Purge.cancelling(any(tenants)),
              SweepTask.Purge.resetting()));
    }

    private Command settlement(LeaseRecord lease) {
      MessageId id = lease.message().id();
      LeasedMessage leased = new LeasedMessage(id, lease.id());
      return switch (random.nextInt(9)) {
        case 0 -> ack(QUEUE, id, lease.id());
        case 1, 2 -> nack(QUEUE, id, lease.id(), new NackVerdict.DeadLetter());
        case 3 -> nack(QUEUE, id, lease.id(), new NackVerdict.Retry(random.nextInt(2) * 900L));
        case 4 -> new StopJob(QUEUE, id, random.nextBoolean());
        case 5 -> new ExtendLease(QUEUE, id, lease.id(), 1_000, false, Bytes.wrap(new byte[3]));
        case 6 -> new ReleaseLeases(QUEUE, List.of(leased));
        default ->
            new AckAndPublish(QUEUE, leased, WorkReport.NONE, List.of(publish(), publish()), null);
      };
    }

    private PublishMessages publish() {
      NewMessage message = message();
      String name = any(NAMES);
      BatchRef batch = batches.isEmpty() || random.nextBoolean() ? null : recentBatch();
      long keep = random.nextInt(3) * 2_000L;
      Publication publication =
          switch (random.nextInt(6)) {
            case 0 ->
                new Publication.Schedule(
                    name,
                    Recurrence.every(random.nextInt(1, 3) * 1_000L).withCatchUp(2 * millis()),
                    1_000,
                    -1);
            case 1 -> new Publication.FollowUp(name, 3_000, keep, batch, random.nextBoolean());
            case 2, 3 ->
                new Publication.Message(
                    millis(), millis(), name, 0, keep, batch, any(List.of(OnConflict.values())));
            default ->
                new Publication.Message(millis(), millis(), "", 0, keep, batch, OnConflict.FAIL);
          };
      if (publication instanceof Publication.FollowUp) {
        batches.add(new BatchRef(QUEUE, name, message.id()));
      }
      return new PublishMessages(QUEUE, List.of(message.with(publication)));
    }

    private Command answer(ScheduleDue question) {
      RunSchedules.Answer answer =
          new RunSchedules.Answer(
              question.message().traits().uniqueKey(),
              question.message().published(),
              question.schedule().askMicros(),
              message(),
              0,
              1,
              0);
      return new RunSchedules(QUEUE, List.of(answer), Long.MAX_VALUE);
    }

    private Command changeOne() {
      QueueId queue = any(List.of(QUEUE, QUEUE, DEAD_LETTERS));
      MessageState state = any(List.of(MessageState.PENDING, MessageState.DELAYED));
      List<MessageView> found =
          queries().messages(queue, state, null, MessageCursor.START, 9).orElseThrow().messages();
      if (found.isEmpty()) {
        return new Tick();
      }
      MessageView view = any(found);
      return new ChangeMessage(
          queue,
          view.message().id(),
          view.tenant(),
          view.position(),
          view.place(),
          any(List.of(ChangeMessage.Action.values())));
    }

    /** Each tracked job has its record, and each batch counts the members that remain. */
    private void checkNames() {
      List<MessageMetadata> all = new ArrayList<>();
      group.store.all(MessageRecord.class).forEach(it -> all.add(it.message()));
      group.store.all(LaneMessageRecord.class).forEach(it -> all.add(it.message()));
      checkPauses(all);
      group.store.all(DelayedMessageRecord.class).forEach(it -> all.add(it.message()));
      group.store.all(LeaseRecord.class).forEach(it -> all.add(it.message()));
      assertThat(group.store.all(PayloadRecord.class).size()).isEqualTo(all.size());
      List<JobRecord> jobs = group.store.all(JobRecord.class);
      assertThat(jobs.stream().map(JobRecord::id))
          .containsExactlyInAnyOrderElementsOf(
              all.stream()
                  .filter(it -> it.traits().tracking() != null)
                  .map(MessageMetadata::id)
                  .toList());
      for (UniqueKeyRecord key : group.store.all(UniqueKeyRecord.class)) {
        assertThat(all)
            .anyMatch(
                it ->
                    it.id().equals(key.newest())
                        && it.traits().uniqueKey().equals(key.uniqueKey()));
      }
      for (JobRecord job : jobs) {
        JobStatus status =
            queries().status(QUEUE, JobRef.ofId(job.id()), group.nowMicros).orElseThrow();
        if (status.details() instanceof JobDetails.Batch batch) {
          assertThat(batch.isComplete()).isFalse();
          assertThat(batch.counts().unfinished())
              .isEqualTo(
                  all.stream()
                      .flatMap(
                          it ->
                              Stream.of(it.traits().batch(), it.traits().cancelledWith())
                                  .distinct())
                      .filter(it -> it != null && it.id().equals(job.id()))
                      .count());
        }
      }
      checkLocks();
    }

    /** No two leases share a key, and only a lease blocks a job. */
    private void checkLocks() {
      List<String> running =
          group.store.all(LeaseRecord.class).stream()
              .map(it -> it.message().traits().uniqueKey())
              .filter(key -> !key.isEmpty())
              .toList();
      assertThat(running).doesNotHaveDuplicates();
      for (DelayedMessageRecord row : group.store.all(DelayedMessageRecord.class)) {
        String key = row.message().traits().uniqueKey();
        if (row.kind() == RowKind.BLOCKED && isNewest(row.message())) {
          assertThat(running).contains(key);
        }
      }
    }

    private boolean isNewest(MessageMetadata job) {
      return group.store.all(UniqueKeyRecord.class).stream()
          .anyMatch(it -> it.newest().equals(job.id()));
    }

    /** Each retry pause names a pending job. */
    private void checkPauses(List<MessageMetadata> pending) {
      List<MessageId> named = new ArrayList<>();
      for (LaneRecord lane : group.store.all(LaneRecord.class)) {
        if (lane.pausedUntilMicros() > Math.max(lane.requestedUntilMicros(), group.nowMicros)) {
          named.add(Objects.requireNonNull(lane.pausedBy()));
        }
      }
      for (FlowRecord flow : group.store.all(FlowRecord.class)) {
        FlowLimits limits = flow.limits();
        if (limits.pausedUntilMicros() > Math.max(limits.requestedUntilMicros(), group.nowMicros)) {
          named.add(Objects.requireNonNull(limits.pausedBy()));
        }
      }
      assertThat(named).isSubsetOf(pending.stream().map(MessageMetadata::id).toList());
    }

    /** Cancels everything. Timers remove the rest. */
    private void end() {
      for (int i = 0; i < 300 && !group.store.all(PayloadRecord.class).isEmpty(); i++) {
        group.advance(SECOND);
        apply(
            List.of(
                new DeclareSchedules(
                    QUEUE, List.of(), Long.MAX_VALUE, 9, DeclareSchedules.Mode.FORCE),
                new StartSweep(QUEUE, SweepTask.Purge.cancelling(any(tenants))),
                new StartSweep(DEAD_LETTERS, new SweepTask.Purge(null, Long.MAX_VALUE))));
      }
      assertThat(group.store.all(PayloadRecord.class)).isEmpty();
      assertThat(group.store.all(UniqueKeyRecord.class)).isEmpty();
      assertThat(group.store.all(JobRecord.class)).isEmpty();
    }

    private NewMessage message() {
      return group.message(any(tenants), 1).inLane(any(List.of("", "lane")));
    }

    private BatchRef recentBatch() {
      return any(batches.subList(Math.max(0, batches.size() - 2), batches.size()));
    }

    private long millis() {
      return any(List.of(0L, 0L, 300L, 1_500L));
    }

    private QueueQueries queries() {
      return group.machine.queries();
    }

    private <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }
  }
}
