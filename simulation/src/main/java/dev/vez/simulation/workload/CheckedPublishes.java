package dev.vez.simulation.workload;

import dev.vez.domain.message.OnConflict;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Settlement.AckAndPublish.Next;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.ExpectedAnswers.Publish;
import dev.vez.simulation.world.World;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes messages with unique payloads, alone or within acks. It checks each answer against the
 * request and the log.
 */
final class CheckedPublishes {
  private final World world;
  private final ShortCalls calls;

  CheckedPublishes(World world, ShortCalls calls) {
    this.world = world;
    this.calls = calls;
  }

  /** Adds a unique key, and draws one of the conflict rules that the message may have. */
  PublishOptions withKey(PublishOptions options, String key) {
    List<OnConflict> rules;
    if (options.recurrence() != null) {
      rules = List.of(OnConflict.FAIL, OnConflict.REPLACE);
    } else if (options.batchTimeoutMillis() > 0) {
      rules = List.of(OnConflict.FAIL, OnConflict.SKIP);
    } else {
      rules = List.of(OnConflict.FAIL, OnConflict.SKIP, OnConflict.REPLACE, OnConflict.REPLACE);
    }
    return options.withKey(key, world.chance().any(rules));
  }

  void publish(String queue, PublishInput.Message message, Consumer<PublishedMessage> onStored) {
    calls.ask(
        node ->
            node.messaging().publish(PublishInput.of(queue, message, 0)).thenApply(Result::single),
        result -> {
          Publish logged = logged(message.content());
          boolean isValid =
              switch (result) {
                case Result.Accepted<PublishedMessage>(var answer) ->
                    allows(logged, message.options(), answer);
                case Result.Rejected<PublishedMessage>(Rejection.UniqueKeyConflict conflict) ->
                    allows(logged, message.options(), conflict);
                case Result.Rejected<PublishedMessage> _ -> true;
              };
          if (!isValid) {
            breach(Invariant.CONFLICTS_EXACT, message.options(), result);
          }
          if (result instanceof Result.Accepted<PublishedMessage>(var answer)
              && answer.status() != PublishedMessage.Status.SKIPPED) {
            onStored.accept(answer);
          }
        });
  }

  /**
   * Acks a job with messages.
   *
   * @param onOutcome receives whether the job has succeeded, unless that is unknown
   */
  void ack(String queue, Settlement.AckAndPublish ack, Consumer<Boolean> onOutcome) {
    calls.ask(
        node -> node.messaging().settle(SettleInput.of(queue, ack)).thenApply(Result::single),
        result -> {
          if (AuditedAnswer.of(result) == AuditedAnswer.UNKNOWN) {
            return;
          }
          boolean isApplied = result.equals(Result.accepted(Settled.APPLIED));
          List<PublishOptions> request = ack.publish().stream().map(Next::options).toList();
          if (!ack.publish().stream().allMatch(it -> allows(logged(it.content()), isApplied))) {
            breach(Invariant.CHAINS_EXACT, request, result);
          } else if (result
                  instanceof Result.Rejected<Settled>(Rejection.UniqueKeyConflict conflict)
              && ack.publish().stream()
                  .noneMatch(it -> allows(logged(it.content()), it.options(), conflict))) {
            breach(Invariant.CONFLICTS_EXACT, request, result);
          }
          onOutcome.accept(isApplied);
        });
  }

  private @Nullable Publish logged(MessageContent content) {
    return world.expected().ofPublish(content.payload());
  }

  private static boolean allows(@Nullable Publish logged, boolean isAckApplied) {
    return isAckApplied
        ? logged != null && (logged.isStored() || logged.mayBeSkipped())
        : logged == null || !logged.isStored();
  }

  private static boolean allows(
      @Nullable Publish logged, PublishOptions options, PublishedMessage answer) {
    String key =
        options.isIdKey() && options.uniqueKey().isEmpty()
            ? answer.id().toString()
            : options.uniqueKey();
    if (logged == null) {
      return key.isEmpty()
          && answer.equals(new PublishedMessage(answer.id(), PublishedMessage.Status.CREATED, ""));
    }
    boolean isStored = logged.isStored() && answer.id().equals(logged.own().message());
    return answer.uniqueKey().equals(key)
        && switch (answer.status()) {
          case CREATED -> isStored && logged.mayBeFree();
          case REPLACED ->
              isStored
                  && ruleOf(options) == OnConflict.REPLACE
                  && logged.holders().stream().anyMatch(logged::mayResolve);
          case SKIPPED ->
              !logged.isStored()
                  && ruleOf(options) == OnConflict.SKIP
                  && logged.holders().stream()
                      .anyMatch(it -> it.message().equals(answer.id()) && logged.mayResolve(it));
          case DUPLICATE -> false;
        };
  }

  private static boolean allows(
      @Nullable Publish logged, PublishOptions options, Rejection.UniqueKeyConflict conflict) {
    return logged != null
        && !logged.isStored()
        && logged.holders().contains(conflict.claim())
        && conflict.rejected() == logged.kind()
        && (ruleOf(options) == OnConflict.FAIL || !logged.mayResolve(conflict.claim()));
  }

  private static @Nullable OnConflict ruleOf(PublishOptions options) {
    return options.recurrence() == null ? options.onConflict() : OnConflict.REPLACE;
  }

  private void breach(Invariant invariant, Object request, Result<?> answer) {
    world.happened(
        new Event.Breached(
            invariant, "The log does not justify the answer " + answer + " to " + request));
  }
}
