package dev.vez.engine.delivery;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.LeaseOverdue;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.effect.VerdictNeeded;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.engine.group.InternalCommand;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.delivery.SubscribeRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the effects of deadlines that have passed. For a message that was not settled in time, it
 * decides whether that counts as a failed attempt, as a loss, or not at all. Verdicts of scripts
 * and due schedules go to the {@link HookEffectHandler}.
 */
final class DeadlineEffectRunner {

  private final Consumer<InternalCommand> proposer;
  private final HookEffectHandler hookEffects;
  private final LeaseHolders leaseHolders;

  /**
   * @param proposer proposes a command until it is applied
   */
  DeadlineEffectRunner(
      Consumer<InternalCommand> proposer,
      HookEffectHandler hookEffects,
      LeaseHolders leaseHolders) {
    this.proposer = proposer;
    this.hookEffects = hookEffects;
    this.leaseHolders = leaseHolders;
  }

  /**
   * Decides about expired leases. Called on the group thread.
   *
   * @param logTimeMicros log time of the entry with these effects
   * @return what to run when the entry is durable, or null
   */
  @Nullable Runnable of(List<Effect> effects, long logTimeMicros) {
    Map<Decision, List<LeasedMessage>> decisions = new LinkedHashMap<>();
    List<Runnable> scripts = new ArrayList<>();
    List<ScheduleDue> schedules = new ArrayList<>();
    for (Effect effect : effects) {
      if (effect instanceof LeaseOverdue overdue) {
        Decision decision = decide(overdue, logTimeMicros);
        if (decision != null) {
          decisions.computeIfAbsent(decision, _ -> new ArrayList<>()).add(overdue.message());
        }
      } else if (effect instanceof VerdictNeeded failure) {
        scripts.add(() -> hookEffects.judge(failure));
      } else if (effect instanceof ScheduleDue due) {
        schedules.add(due);
      }
    }
    if (!schedules.isEmpty()) {
      scripts.add(() -> hookEffects.runSchedules(schedules));
    }
    return decisions.isEmpty() && scripts.isEmpty()
        ? null
        : () -> {
          decisions.forEach(this::propose);
          scripts.forEach(Runnable::run);
        };
  }

  /** Returns null if it is too early. The state machine asks again after some seconds. */
  private @Nullable Decision decide(LeaseOverdue overdue, long logTimeMicros) {
    QueueId queue = overdue.queue();
    LeaseId lease = overdue.message().lease();
    ConsumerSession holder = leaseHolders.holder(lease);
    if (holder == null
        && !leaseHolders.hasServedFor(
            TimeUnit.MILLISECONDS.toMicros(ConsumerSession.RECONNECT_MILLIS), logTimeMicros)) {
      // The previous leader's consumers get the same time to reconnect as after a disconnect.
      return null;
    }
    if (overdue.isDisconnected()) {
      // Only consumers that count losses keep their jobs after a disconnect.
      return new Decision(
          queue, FailedAttempt.Kind.DISCONNECTED, holder == null ? "" : nameOf(holder), 0);
    }
    if (holder == null) { // The consumer of an earlier leader did not reconnect.
      return overdue.isClaimed()
          ? new Decision(queue, FailedAttempt.Kind.EXPIRED, "", 0)
          : Decision.notFailed(queue, 0);
    }
    ConsumerProgress progress = holder.progress();
    long leftMillis =
        holder.needsExtensions(lease)
            ? TimeUnit.MICROSECONDS.toMillis(progress.leftMicros(lease, logTimeMicros))
            : 0;
    if (leftMillis > 0) {
      return Decision.notFailed(queue, leftMillis);
    }
    if (!progress.hasStartedExpired(lease) && !overdue.isClaimed()) {
      return Decision.notFailed(queue, 0);
    }
    boolean isLoss = holder.subscription().request().atEnd() == SubscribeRequest.AtEnd.RELEASE;
    return new Decision(queue, FailedAttempt.Kind.EXPIRED, isLoss ? nameOf(holder) : null, 0);
  }

  private static String nameOf(ConsumerSession holder) {
    ConsumerIdentity worker = holder.consumer();
    return worker.name().isEmpty() ? worker.address() : worker.name();
  }

  private void propose(Decision decision, List<LeasedMessage> messages) {
    QueueId queue = decision.queue();
    FailedAttempt.Kind failure = decision.failure();
    Command command;
    if (failure != null) {
      command =
          new FailLeases(
              queue, messages, failure, hookEffects.hasScript(queue), decision.lostWorker());
    } else if (decision.keepMillis() > 0) {
      command = new KeepLeases(queue, messages, decision.keepMillis(), /* isDisconnected= */ false);
    } else {
      command = new ReleaseLeases(queue, messages, ReleaseLeases.Cause.EXPIRY);
    }
    proposer.accept(new Answer(command, messages.size()));
  }

  /**
   * What happens to a message whose lease has expired. It returns to the queue with no attempt
   * counted if there is neither a failure nor more time.
   *
   * @param failure how the attempt has failed, or null
   * @param lostWorker the worker if the failure counts as a loss, otherwise null
   * @param keepMillis how much more time the consumer gets, or 0
   */
  private record Decision(
      QueueId queue,
      FailedAttempt.@Nullable Kind failure,
      @Nullable String lostWorker,
      long keepMillis) {

    static Decision notFailed(QueueId queue, long keepMillis) {
      return new Decision(queue, null, null, keepMillis);
    }
  }

  /** If the answer is lost in a leader change, the state machine asks the next leader. */
  private record Answer(Command command, int messages) implements InternalCommand {}
}
