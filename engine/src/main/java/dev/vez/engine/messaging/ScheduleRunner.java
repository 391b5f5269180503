package dev.vez.engine.messaging;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.JobDetails;
import dev.vez.engine.admission.GroupDisk;
import dev.vez.engine.admission.KeyedOperationLimit;
import dev.vez.engine.admission.OperationLimit;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.MessageSelection;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.delivery.StoredMessage;
import dev.vez.engine.group.PendingRequest;
import dev.vez.engine.hooks.HookTask;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.LogThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the runs of recurring schedules when the state machine asks for it. Each run goes through
 * the queue's script and gets the queue's defaults, like a new message.
 *
 * <p>Nothing is retried here. If anything fails, or this node loses leadership, the schedule stays
 * due, and the state machine asks again.
 */
final class ScheduleRunner {

  private static final Logger LOG = LoggerFactory.getLogger(ScheduleRunner.class);

  /** Maximum number of schedules in one command. */
  private static final int ROUND_MAX = 128;

  /** Size of the payloads and names after which a command ends. */
  private static final int ROUND_BYTES_MAX = 1 << 20;

  /** Maximum number of queues that have a round in memory. The others take turns with them. */
  private static final int ROUNDS_MAX = 16;

  /** Maximum number of rounds per client, so that slow scripts do not delay other clients. */
  private static final int ROUNDS_PER_CLIENT_MAX = 4;

  private final QueueRuntime group;
  private final HookThreadPool threads;
  private final EnqueueHookStage hooks;
  private final GroupDisk disk;
  private final ScheduleTimes times;
  private final MessageIdGenerator ids;
  private final Clock clock;
  private final long tenantBytesMax;

  private final DueSchedules waiting = new DueSchedules();
  private final OperationLimit rounds = new OperationLimit(ROUNDS_MAX);
  private final KeyedOperationLimit<Client> roundsOfClients =
      new KeyedOperationLimit<>(ROUNDS_PER_CLIENT_MAX);
  private final LogThrottle warnings = new LogThrottle();

  ScheduleRunner(
      QueueRuntime group,
      HookThreadPool threads,
      EnqueueHookStage hooks,
      GroupDisk disk,
      ScheduleTimes times,
      MessageIdGenerator ids,
      Clock clock,
      long tenantBytesMax) {
    this.group = group;
    this.threads = threads;
    this.hooks = hooks;
    this.disk = disk;
    this.times = times;
    this.ids = ids;
    this.clock = clock;
    this.tenantBytesMax = tenantBytesMax;
  }

  /** Starts a run of each schedule, now or later. Never blocks. */
  void run(List<ScheduleDue> due) {
    List<QueueId> idle = new ArrayList<>();
    for (ScheduleDue each : due) {
      if (waiting.add(each)) {
        idle.add(each.queue());
      }
    }
    idle.forEach(this::nextRound);
  }

  /** Each queue runs one round at a time. */
  private void nextRound(QueueId id) {
    QueueDescriptor queue = group.catalogue().queues().find(id);
    var _ =
        roundsOfClients.run(
            queue == null ? new Client.OfQueue(group.id().number(), id) : queue.client(),
            () -> {
              CompletableFuture<Done> over = new CompletableFuture<>();
              rounds.enter(() -> begin(id, over));
              return over;
            });
  }

  private void begin(QueueId id, CompletableFuture<Done> over) {
    List<ScheduleDue> due = waiting.take(id, ROUND_MAX);
    QueueDescriptor queue = group.catalogue().queues().find(id);
    CompletableFuture<?> answered =
        due.isEmpty() || queue == null || disk.refusal(queue.client()) != null
            ? CompletableFuture.completedFuture(null)
            : new DueRuns(queue, due).start();
    var _ =
        answered.whenComplete(
            (_, _) -> {
              rounds.leave();
              over.complete(Done.INSTANCE);
              if (!due.isEmpty()) {
                nextRound(id);
              }
            });
  }

  /** Reads some schedules of a queue, runs the script for each, and submits the answers. */
  private final class DueRuns extends PendingRequest<Done> implements HookTask {

    /** Distinct from all connection numbers. */
    private static final long ORIGIN = Long.MIN_VALUE;

    private static final int SCHEDULES_AT_ONCE = 8;

    private final QueueDescriptor queue;
    private final List<ScheduleDue> due;
    private final List<RunSchedules.Answer> answers = new ArrayList<>();
    private List<Optional<StoredMessage>> contents = List.of();
    private int at;

    /** Includes the payloads, which the state machine copies. */
    private int bytes = COMMAND_BYTES;

    DueRuns(QueueDescriptor queue, List<ScheduleDue> due) {
      this.queue = queue;
      this.due = due;
    }

    DueRuns start() {
      MessageSelection selection =
          new MessageSelection(
              queue.id(),
              due.stream().map(ScheduleDue::message).toList(),
              /* hasFailures= */ false,
              /* hasBodies= */ false,
              ROUND_BYTES_MAX);
      var _ = group.contents(selection).thenAccept(this::onRead);
      return this;
    }

    private void onRead(Result<List<Optional<StoredMessage>>> result) {
      switch (result) {
        case Result.Accepted(var read) -> {
          contents = read;
          threads.enter(this);
        }
        case Result.Rejected(var reason) -> refused(reason);
      }
    }

    @Override
    public void run() {
      for (int i = 0; i < SCHEDULES_AT_ONCE && isUnfinished(); i++, at++) {
        // Empty if the schedule was replaced or cancelled in the meantime.
        contents.get(at).ifPresent(stored -> answer(due.get(at), stored));
      }
      if (isUnfinished()) {
        return;
      }
      due.subList(at, due.size()).forEach(waiting::add);
      if (answers.isEmpty()) {
        accept(Done.INSTANCE);
      } else {
        group.submit(this);
      }
    }

    @Override
    public boolean isUnfinished() {
      return at < contents.size() && bytes < ROUND_BYTES_MAX;
    }

    private void answer(ScheduleDue question, StoredMessage stored) {
      JobDetails.Schedule schedule = question.schedule();
      long nowMillis = clock.wallMillis();
      if (schedule.requestedMicros() == 0
          && !schedule.rule().isInterval()
          && nowMillis < schedule.nextRunMillis()) {
        add(
            question,
            null,
            new ScheduleTimes.Advance(false, schedule.plannedMillis(), 0),
            nowMillis);
        return;
      }
      switch (times.advance(schedule, nowMillis)) {
        case Result.Accepted<ScheduleTimes.Advance>(var advance) when !advance.hasRun() ->
            add(question, null, advance, nowMillis);
        case Result.Accepted<ScheduleTimes.Advance>(var advance) -> {
          NewMessage run = runOf(question, stored, nowMillis);
          if (run != null) {
            String key = ScopedKey.keyOf(question.message().traits().uniqueKey());
            long plannedMillis =
                schedule.requestedMicros() == 0 ? schedule.plannedMillis() : nowMillis;
            add(question, run.as(new MessageTraits.Run(key, plannedMillis)), advance, nowMillis);
          }
        }
        case Result.Rejected<ScheduleTimes.Advance>(var reason) ->
            warn(question, reason.toString());
      }
    }

    /** Returns null if the script fails. */
    private @Nullable NewMessage runOf(ScheduleDue question, StoredMessage stored, long nowMillis) {
      EnqueueHook.Input input =
          EnqueueHook.Input.of(queue.name(), stored.content(), stored.payloadBytes());
      return switch (hooks.decide(queue, input)) {
        case HookResult.Decided<EnqueueHookOutput>(var output) -> {
          bytes +=
              stored.payloadBytes()
                  + stored.content().encoded().size()
                  + PendingPublish.sizeOf(output);
          long ttlMillis = question.schedule().ttlMillis();
          PublishOptions options =
              new PublishOptions(
                  output.options().delayMillis(),
                  ttlMillis == PublishOptions.UNSET ? output.options().ttlMillis() : ttlMillis,
                  /* uniqueKey= */ "",
                  /* maxDelayMillis= */ 0);
          yield new NewMessage(
                  ids.next(),
                  output.tenant(),
                  output.weight(),
                  output.sharedLimits(),
                  output.amounts(),
                  nowMillis,
                  Bytes.EMPTY,
                  /* idempotencyKey= */ "")
              .with(
                  new PublishRules(queue.settings(), "")
                      .publication(input.requestedTenant(), options))
              .inLane(output.laneOr(input.lane()));
        }
        case HookResult.Failed<EnqueueHookOutput>(_, var reason) -> {
          warn(question, reason);
          yield null;
        }
      };
    }

    private void add(
        ScheduleDue question,
        @Nullable NewMessage run,
        ScheduleTimes.Advance advance,
        long nowMillis) {
      String uniqueKey = question.message().traits().uniqueKey();
      answers.add(
          new RunSchedules.Answer(
              uniqueKey,
              question.message().published(),
              question.schedule().askMicros(),
              run,
              advance.nextMillis(),
              advance.nextMillis() + question.schedule().rule().offsetMillis() - nowMillis,
              advance.missed()));
      bytes += 2 * COMMAND_BYTES + 2 * uniqueKey.length();
    }

    private void warn(ScheduleDue question, String reason) {
      warnings.log(
          clock.monotonicNanos(),
          suppressed ->
              LOG.warn(
                  "Schedule \"{}\" of queue \"{}\" cannot start its run; retrying every 10 seconds"
                      + " ({} similar warnings suppressed): {}",
                  ScopedKey.keyOf(question.message().traits().uniqueKey()),
                  queue.name(),
                  suppressed,
                  reason));
    }

    @Override
    public Client.OfQueue queue() {
      return queue.qualifiedId();
    }

    @Override
    public Client client() {
      return queue.client();
    }

    @Override
    public long origin() {
      return ORIGIN;
    }

    @Override
    public Command command() {
      return new RunSchedules(queue.id(), answers, tenantBytesMax);
    }

    @Override
    public int bytes() {
      return bytes;
    }

    @Override
    public int messages() {
      return answers.size();
    }

    @Override
    public void answered(CommandOutcome outcome) {
      accept(Done.INSTANCE);
    }
  }
}
