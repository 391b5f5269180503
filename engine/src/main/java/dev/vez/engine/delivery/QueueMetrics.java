package dev.vez.engine.delivery;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.effect.BatchEnded;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.effect.SchedulingRounds;
import dev.vez.domain.effect.StoppedAttemptFailed;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.effect.ThrottleDecisions;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.QueueEvent;
import dev.vez.ports.telemetry.Telemetry;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports metrics of messages, from the entries of terms in which this node is the leader. May be
 * used by any thread.
 */
public final class QueueMetrics {

  private final Telemetry telemetry;
  private final Function<QueueId, @Nullable String> names;
  private final Clock clock;

  /**
   * @param names returns the name of a queue, null if it is deleted
   */
  public QueueMetrics(Telemetry telemetry, Function<QueueId, @Nullable String> names, Clock clock) {
    this.telemetry = telemetry;
    this.names = names;
    this.clock = clock;
  }

  /**
   * Returns a task that reports the metrics of an entry. It must run when the entry is durable.
   *
   * @return null if there is nothing to report
   */
  public @Nullable Runnable of(LogEntry entry, ApplyResult applied) {
    if (telemetry.equals(Telemetry.NONE)) {
      return null; // Skips the counting, which costs time for every message.
    }
    Map<QueueId, Map<QueueEvent, Long>> tallies = new LinkedHashMap<>();
    List<Command> commands = entry.proposal().commands();
    for (int i = 0; i < commands.size(); i++) {
      count(commands.get(i), applied.outcomes().get(i), tallies);
    }
    List<Deliver> deliveries = new ArrayList<>();
    List<SchedulingRounds> turns = new ArrayList<>();
    List<ThrottleDecisions> tokens = new ArrayList<>();
    List<MessagesDropped> dropped = new ArrayList<>();
    for (Effect effect : applied.effects()) {
      if (effect instanceof Deliver deliver) {
        deliveries.add(deliver);
        add(of(deliver.queue(), tallies), QueueEvent.LEASED, 1);
      } else if (effect instanceof SweepFinished(var queue, var sweep)
          && sweep.task() instanceof SweepTask.Redrive
          && sweep.changed() > 0) {
        add(of(queue, tallies), QueueEvent.REDRIVEN, sweep.changed());
      } else if (effect instanceof StoppedAttemptFailed failed) {
        addFailed(of(failed.queue(), tallies), failed.kind(), 1, failed.isDeadLetter() ? 1 : 0);
      } else if (effect instanceof BatchEnded(var queue, var isTimedOut)) {
        add(of(queue, tallies), isTimedOut ? QueueEvent.TIMED_OUT : QueueEvent.RELEASED, 1);
        if (isTimedOut) {
          add(of(queue, tallies), QueueEvent.DEAD_LETTERED, 1);
        }
      } else if (effect instanceof SchedulingRounds taken) {
        turns.add(taken);
      } else if (effect instanceof ThrottleDecisions asked) {
        tokens.add(asked);
      } else if (effect instanceof MessagesDropped each) {
        dropped.add(each);
      }
    }
    return tallies.isEmpty() && turns.isEmpty() && tokens.isEmpty() && dropped.isEmpty()
        ? null
        : () -> {
          report(tallies, deliveries);
          reportScheduling(turns, tokens);
          dropped.forEach(this::report);
        };
  }

  private void reportScheduling(List<SchedulingRounds> turns, List<ThrottleDecisions> tokens) {
    for (SchedulingRounds taken : turns) {
      String name = names.apply(taken.queue());
      if (name != null) {
        telemetry.scheduled(name, taken.rounds(), taken.visits());
      }
    }
    for (ThrottleDecisions asked : tokens) {
      if (asked.taken() > 0) {
        telemetry.throttled(asked.sharedLimit(), true, asked.taken());
      }
      if (asked.refused() > 0) {
        telemetry.throttled(asked.sharedLimit(), false, asked.refused());
      }
    }
  }

  private void report(MessagesDropped dropped) {
    String name = names.apply(dropped.queue());
    if (name != null) {
      telemetry.dropped(name, dropped.reason(), dropped.messages());
    }
  }

  private void report(Map<QueueId, Map<QueueEvent, Long>> tallies, List<Deliver> deliveries) {
    tallies.forEach(
        (queue, tally) -> {
          String name = names.apply(queue);
          if (name != null) {
            tally.forEach((event, count) -> telemetry.happened(event, name, count));
          }
        });
    long now = clock.wallMillis();
    for (Deliver deliver : deliveries) {
      String name = names.apply(deliver.queue());
      if (name != null) {
        telemetry.delivered(
            name,
            deliver.tenant(),
            deliver.message().weight(),
            Math.max(0, now - deliver.message().publishedAtMillis()));
      }
    }
  }

  private static void count(
      Command command, CommandOutcome outcome, Map<QueueId, Map<QueueEvent, Long>> tallies) {
    if (command instanceof PublishMessages(var queue, var messages, _, _, _)
        && outcome instanceof PublishMessages.Published) {
      add(of(queue, tallies), QueueEvent.PUBLISHED, messages.size());
    } else if (command instanceof PublishMessages publish
        && outcome instanceof PublishMessages.PerMessage judged
        && judged.accepted() > 0) {
      add(of(publish.queue(), tallies), QueueEvent.PUBLISHED, judged.accepted());
    } else if (command instanceof AckMessages acks
        && outcome instanceof AckMessages.PerMessage judged
        && judged.acked() > 0) {
      add(of(acks.queue(), tallies), QueueEvent.ACKED, judged.acked());
    } else if (command instanceof NackMessage nack) {
      countNack(nack, outcome, of(nack.queue(), tallies));
    } else if (command instanceof RunSchedules runs
        && outcome instanceof RunSchedules.Ran(var started, var skipped)) {
      if (started > 0) {
        add(of(runs.queue(), tallies), QueueEvent.PUBLISHED, started);
        add(of(runs.queue(), tallies), QueueEvent.RUN_STARTED, started);
      }
      if (skipped > 0) {
        add(of(runs.queue(), tallies), QueueEvent.RUN_SKIPPED, skipped);
      }
    } else if (command instanceof AckAndPublish ack
        && outcome instanceof AckAndPublish.Published(var skipped)) {
      add(of(ack.queue(), tallies), QueueEvent.ACKED, 1);
      Set<MessageId> skippedIds = Set.copyOf(skipped);
      for (PublishMessages each : ack.publish()) {
        long stored = each.messages().stream().filter(it -> !skippedIds.contains(it.id())).count();
        add(of(each.queue(), tallies), QueueEvent.PUBLISHED, stored);
      }
    } else if (command instanceof ChangeMessage change
        && change.action() == ChangeMessage.Action.DEAD_LETTER
        && outcome instanceof ChangeMessage.Changed) {
      add(of(change.queue(), tallies), QueueEvent.DEAD_LETTERED, 1);
    } else if (command instanceof StopJob stop && outcome instanceof StopJob.Stopping) {
      add(of(stop.queue(), tallies), QueueEvent.STOPPED, 1);
    } else if (command instanceof FailLeases fail
        && outcome instanceof FailLeases.Failed(var counted, var deadLettered)
        && counted > 0) {
      addFailed(of(fail.queue(), tallies), fail.kind(), counted, deadLettered);
    }
  }

  private static void countNack(
      NackMessage nack, CommandOutcome outcome, Map<QueueEvent, Long> tally) {
    switch (outcome) {
      case NackMessage.Dropped _
          when !nack.isAbandoned() && nack.verdict() instanceof NackVerdict.Snooze ->
          add(tally, QueueEvent.SNOOZED, 1);
      case NackMessage.Dropped _
          when !nack.isAbandoned() && nack.verdict() instanceof NackVerdict.Decline ->
          add(tally, QueueEvent.DECLINED, 1);
      case NackMessage.Retried _, NackMessage.Paused _, NackMessage.Dropped _ ->
          addFailed(tally, nack.kind(), 1, 0);
      case NackMessage.DeadLettered _ -> addFailed(tally, nack.kind(), 1, 1);
      case NackMessage.Snoozed _ -> add(tally, QueueEvent.SNOOZED, 1);
      case NackMessage.Declined _ -> add(tally, QueueEvent.DECLINED, 1);
      default -> {
        return; // The nack was not applied.
      }
    }
    if (nack.isAbandoned()) {
      add(tally, QueueEvent.ABANDONED, 1);
    }
  }

  private static void addFailed(
      Map<QueueEvent, Long> tally, FailedAttempt.Kind kind, long failed, long deadLettered) {
    add(
        tally,
        switch (kind) {
          case NACKED -> QueueEvent.NACKED;
          case EXPIRED -> QueueEvent.EXPIRED;
          case DISCONNECTED -> QueueEvent.DISCONNECTED;
        },
        failed);
    if (deadLettered > 0) {
      add(tally, QueueEvent.DEAD_LETTERED, deadLettered);
    }
  }

  private static void add(Map<QueueEvent, Long> tally, QueueEvent event, long count) {
    tally.merge(event, count, Long::sum);
  }

  private static Map<QueueEvent, Long> of(
      QueueId queue, Map<QueueId, Map<QueueEvent, Long>> tallies) {
    return tallies.computeIfAbsent(queue, _ -> new EnumMap<>(QueueEvent.class));
  }
}
