package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.api.CancelRequest;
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
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes messages with unique payloads, alone or within acks. It checks each answer against the
 * request and the log. Also draws the options that its clients have in common.
 */
final class CheckedPublishes {
  /** The tag of the field {@code type} of {@code vez.v1.NewMessage}. */
  private static final byte[] TYPE_TAG = {(byte) 0x82, 0x01};

  private static final List<List<Long>> RETRY_DELAYS =
      List.of(List.of(0L), List.of(0L, 1_000L), List.of(300L), List.of(100L, 2_000L, 20_000L));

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

  /** Gives some messages a job type, so that jobs of different types meet at a key. */
  MessageContent withAnyType(MessageContent content) {
    if (world.chance().percent(85)) {
      return content;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(content.encoded().toByteArray());
    out.writeBytes(TYPE_TAG);
    out.writeBytes(new byte[] {1, 't'});
    return new MessageContent(Bytes.wrap(out.toByteArray()));
  }

  /** Adds a backoff to the settings of a queue, or leaves the default. */
  Settings withAnyBackoff(Settings queue) {
    return world.chance().percent(20)
        ? queue
        : queue.with(Setting.RETRY_DELAYS, world.chance().any(RETRY_DELAYS));
  }

  /** Returns a nack without a verdict, which sometimes has the backoff of a job type. */
  Settlement nack(LeasedMessage lease) {
    long backoffMillis = world.chance().percent(30) ? world.chance().skewed(0L, 5_000L) : -1;
    return new Settlement.Nack(
        lease, "failed", WorkReport.NONE, null, "", false, "", backoffMillis);
  }

  /** Cancels a job by its ID, which a caller may also pass as a key. */
  void cancel(String queue, String tenant, MessageId id) {
    List<String> ids = List.of(id.toString());
    CancelRequest request =
        world.chance().percent(20)
            ? new CancelRequest(queue, tenant, ids)
            : new CancelRequest(queue, tenant, List.of(), ids, /* isBound= */ false);
    calls.call(node -> node.messaging().cancel(request), _ -> {});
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
          if (result instanceof Result.Accepted<PublishedMessage>(var answer)) {
            if (answer.status() != PublishedMessage.Status.SKIPPED) {
              onStored.accept(answer);
            } else if (isLost(logged)) {
              breach(Invariant.SKIP_KEEPS_REQUEST, message.options(), result);
            }
          }
        });
  }

  /**
   * Acks a job with messages.
   *
   * @param onOutcome receives the answer, or null if the ack was rejected. Not called if that is
   *     unknown
   */
  void ack(String queue, Settlement.AckAndPublish ack, Consumer<@Nullable Settled> onOutcome) {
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
          } else if (isApplied
              && ack.publish().stream().anyMatch(it -> isLost(logged(it.content())))) {
            breach(Invariant.SKIP_KEEPS_REQUEST, request, result);
          }
          onOutcome.accept(
              result instanceof Result.Accepted<Settled>(var settled) ? settled : null);
        });
  }

  private @Nullable Publish logged(MessageContent content) {
    return world.expected().ofPublish(content.payload());
  }

  private static boolean isLost(@Nullable Publish logged) {
    return logged != null && !logged.isStored() && logged.isLostIfSkipped();
  }

  private static boolean allows(@Nullable Publish logged, boolean isAckApplied) {
    return isAckApplied
        ? logged != null && (logged.isStored() || logged.mayBeSkipped())
        : logged == null || !logged.isStored();
  }

  private static boolean allows(
      @Nullable Publish logged, PublishOptions options, PublishedMessage answer) {
    String key = options.uniqueKey();
    boolean hasHandle = options.wantsHandle() || options.keepMillis() > 0 || !key.isEmpty();
    if (!answer.uniqueKey().equals(key) || answer.hasHandle() != hasHandle) {
      return false;
    }
    if (logged == null) {
      return key.isEmpty() && answer.status() == PublishedMessage.Status.CREATED;
    }
    boolean isOwn = answer.id().equals(logged.own().message());
    return switch (answer.status()) {
      case CREATED -> logged.isStored() && isOwn && logged.mayBeFree();
      case REPLACED ->
          logged.isStored()
              && ruleOf(options) == OnConflict.REPLACE
              // A schedule keeps its ID.
              && logged.holders().stream()
                  .filter(
                      it -> options.recurrence() == null ? isOwn : it.message().equals(answer.id()))
                  .anyMatch(logged::mayResolve);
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
        && logged.own().equals(conflict.rejected())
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
