package dev.vez.engine.admin;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.command.UpdateQueue;
import dev.vez.domain.config.ParsedConfigEntry;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.ConfigView;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.ports.api.QueueUpdate;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Changes the configuration of queues, if this node is the leader. One command contains the whole
 * update, so that a rejected update has changed nothing.
 */
final class QueueUpdateService {

  /** Greatest limit that the runtime configuration accepts. */
  private static final long LIMIT_MAX = 999_999;

  private final QueueGroup group;
  private final ConfigService config;
  private final ScriptCheck scripts;
  private final QueueMemoryLimit memoryLimit;
  private final Executor executor;

  /**
   * @param config creates the commands for limits, which are entries of the runtime configuration
   * @param executor compiles the scripts
   */
  QueueUpdateService(
      QueueGroup group,
      ConfigService config,
      ScriptCheck scripts,
      QueueMemoryLimit memoryLimit,
      Executor executor) {
    this.group = group;
    this.config = config;
    this.scripts = scripts;
    this.memoryLimit = memoryLimit;
    this.executor = executor;
  }

  /** Returns the problem of a request, or null. */
  @Nullable Rejection check(QueueUpdate update) {
    Rejection problem = RequestValidator.existingQueue("queue", update.queue());
    if (problem == null) {
      problem =
          scripts.sizes(
              Objects.requireNonNullElse(update.onEnqueueScript(), ""),
              Objects.requireNonNullElse(update.onFailureScript(), ""));
    }
    if (problem == null) {
      problem =
          RequestValidator.visibilityTimeout(
              "config.visibility_timeout_ms", update.visibilityTimeoutMillis());
    }
    if (problem == null) {
      problem =
          limit("max_attempts", update.maxAttempts(), 0, update, ConfigParser.MAX_ATTEMPTS_SUFFIX);
    }
    return problem == null
        ? limit(
            "max_per_consumer",
            update.maxPerConsumer(),
            1,
            update,
            ConfigView.MAX_PER_CONSUMER_SUFFIX)
        : problem;
  }

  private static @Nullable Rejection limit(
      String field, @Nullable Long value, long min, QueueUpdate update, String suffix) {
    if (value == null) {
      return null;
    }
    if (value < min || value > LIMIT_MAX) {
      return new InvalidArgument(
          field, "Expected %d to %d, but got %d".formatted(min, LIMIT_MAX, value));
    }
    return ConfigService.checkKey(keyOf(update, suffix)) == null
        ? null
        : new InvalidArgument(
            field,
            "The name of the queue is too long for this setting: expected at most %d bytes"
                .formatted(
                    ScriptConfig.KEY_BYTES_MAX
                        - ConfigView.QUEUE_PREFIX.length()
                        - suffix.length()));
  }

  private static String keyOf(QueueUpdate update, String suffix) {
    return ConfigView.QUEUE_PREFIX + update.queue() + suffix;
  }

  /** Compiles the scripts of an update, and commits it unless this is a dry run. */
  void run(QueueUpdate update, boolean isDryRun, CompletableFuture<Result<Done>> answer) {
    executor.execute(
        () -> {
          String onEnqueue = Objects.requireNonNullElse(update.onEnqueueScript(), "");
          String onFailure = Objects.requireNonNullElse(update.onFailureScript(), "");
          Rejection refused = memoryLimit.check(update);
          if (refused == null) {
            refused = scripts.compile(update.queue(), update.isRestricted(), onEnqueue, onFailure);
          }
          if (refused != null) {
            answer.complete(Result.rejected(refused));
          } else if (isDryRun) {
            answer.complete(Result.accepted(Done.INSTANCE));
          } else {
            CompletionStage<Void> _ = commit(update).thenAccept(answer::complete);
          }
        });
  }

  private CompletionStage<Result<Done>> commit(QueueUpdate update) {
    List<SetConfig> limits = limits(update);
    PendingCatalogueCommand<Done> call =
        new PendingCatalogueCommand<>(
            new UpdateQueue(
                update.queue(),
                update.onEnqueueScript(),
                update.onFailureScript(),
                update.visibilityTimeoutMillis(),
                update.isRestricted(),
                limits),
            (1 + limits.size()) * update.queue().length()
                + Objects.requireNonNullElse(update.onEnqueueScript(), "").length()
                + Objects.requireNonNullElse(update.onFailureScript(), "").length(),
            (answered, outcome) -> {
              switch ((UpdateQueue.Outcome) outcome) {
                case UpdateQueue.Updated() -> answered.accept(Done.INSTANCE);
                case SetConfig.LimitReached(var limit) ->
                    answered.refused(config.full(limit, update));
                case CommandOutcome.QueueNotFound() ->
                    answered.refused(new Rejection.QueueNotFound(update.queue()));
              }
            });
    group.submit(call);
    return call;
  }

  /** Returns the commands that set the limits of an update. */
  private List<SetConfig> limits(QueueUpdate update) {
    List<SetConfig> limits = new ArrayList<>();
    Long maxAttempts = update.maxAttempts();
    if (maxAttempts != null) {
      limits.add(
          limit(
              update,
              ConfigParser.MAX_ATTEMPTS_SUFFIX,
              maxAttempts,
              new ParsedConfigEntry.MaxAttempts(update.queue(), maxAttempts.intValue())));
    }
    Long maxPerConsumer = update.maxPerConsumer();
    if (maxPerConsumer != null) {
      limits.add(
          limit(
              update,
              ConfigView.MAX_PER_CONSUMER_SUFFIX,
              maxPerConsumer,
              new ParsedConfigEntry.Text()));
    }
    return limits;
  }

  private SetConfig limit(
      QueueUpdate update, String suffix, long value, ParsedConfigEntry meaning) {
    return config.command(keyOf(update, suffix), value, meaning, update);
  }
}
