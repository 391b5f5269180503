package dev.vez.engine.admin;

import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.ParsedConfigEntry;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.admission.Utf8;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.QueueUpdate;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Service for the runtime configuration. Reads return durable entries only. */
public final class ConfigService implements ConfigAdmin {

  private static final long RETRY_AFTER_MILLIS = 1_000;

  private final AdminCalls calls;
  private final QueueGroup group;
  private final ConfigLimits limits;

  /**
   * @param limits limits of the runtime configuration
   */
  public ConfigService(AdminCalls calls, QueueGroup group, ConfigLimits limits) {
    this.calls = calls;
    this.group = group;
    this.limits = limits;
  }

  @Override
  public CompletionStage<Result<Done>> setConfig(String key, String value) {
    return switch (parse(key, value)) {
      case ConfigParseResult.Valid(var entry) ->
          calls.admit(null, answer -> set(key, value, entry, answer));
      case ConfigParseResult.Invalid(var invalid) -> calls.admit(invalid, answer -> {});
    };
  }

  /** Returns why {@link #setConfig} rejects an entry whatever the state is, or null. */
  public static Rejection.@Nullable InvalidArgument check(String key, String value) {
    return parse(key, value) instanceof ConfigParseResult.Invalid(var invalid) ? invalid : null;
  }

  private static ConfigParseResult parse(String key, String value) {
    Rejection.InvalidArgument problem = checkKey(key);
    if (problem == null) {
      problem = RequestValidator.size("value", value, VALUE_BYTES_MAX);
    }
    return problem == null
        ? ConfigParser.parse(key, value)
        : new ConfigParseResult.Invalid(problem);
  }

  static Rejection.@Nullable InvalidArgument checkKey(String key) {
    return key.isEmpty()
        ? new Rejection.InvalidArgument("key", "Expected a key, but got none")
        : RequestValidator.size("key", key, ScriptConfig.KEY_BYTES_MAX);
  }

  @Override
  public CompletionStage<Result<String>> getConfig(String key) {
    return calls.admit(
        checkKey(key),
        answer -> answer.complete(Result.accepted(group.catalogue().config().get(key).orElse(""))));
  }

  @Override
  public CompletionStage<Result<List<ConfigEntry>>> listConfig(String prefix) {
    return calls.admit(
        RequestValidator.size("prefix", prefix, ScriptConfig.KEY_BYTES_MAX),
        answer -> answer.complete(Result.accepted(list(prefix))));
  }

  private List<ConfigEntry> list(String prefix) {
    List<ConfigEntry> list = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<String, String> entry : group.catalogue().config().from(prefix).entrySet()) {
      if (!entry.getKey().startsWith(prefix) || list.size() == ENTRIES_MAX) {
        break;
      }
      bytes += Utf8.sizeOf(entry.getKey()) + Utf8.sizeOf(entry.getValue());
      if (bytes > LIST_BYTES_MAX) {
        break;
      }
      list.add(new ConfigEntry(entry.getKey(), entry.getValue()));
    }
    return List.copyOf(list);
  }

  private void set(
      String key, String value, ParsedConfigEntry meaning, CompletableFuture<Result<Done>> answer) {
    PendingCatalogueCommand<Done> call =
        new PendingCatalogueCommand<>(
            new SetConfig(key, value, meaning, limits),
            key.length() + value.length(),
            (answered, outcome) -> {
              switch ((SetConfig.Outcome) outcome) {
                case SetConfig.Changed() -> answered.accept(Done.INSTANCE);
                case SetConfig.LimitReached(var limit) -> answered.refused(full(limit, false));
              }
            });
    group.submit(call);
    CompletionStage<Void> _ = call.thenAccept(answer::complete);
  }

  /** Returns the command that sets a limit of a queue, for use in the update of the queue. */
  SetConfig command(String key, long value, ParsedConfigEntry meaning, QueueUpdate update) {
    return new SetConfig(key, String.valueOf(value), meaning, limitsOf(update));
  }

  /** Returns the rejection of an update that would exceed a limit of the configuration. */
  Rejection full(SetConfig.LimitReached.Limit limit, QueueUpdate update) {
    return full(limit, update.isRestricted());
  }

  /** Admins of some queues cannot remove entries, and must not use up those of everybody else. */
  private ConfigLimits limitsOf(QueueUpdate update) {
    return update.isRestricted() ? limits.half() : limits;
  }

  private Rejection full(SetConfig.LimitReached.Limit limit, boolean isRestricted) {
    return switch (limit) {
      case ENTRIES ->
          full(
              "config_entries",
              isRestricted
                  ? onlyHalf(limits.entriesMax() + " entries")
                  : "there are already " + limits.entriesMax() + " entries; remove some first");
      case BYTES ->
          full(
              "config_bytes",
              isRestricted
                  ? onlyHalf(limits.bytesMax() + " bytes for keys and values")
                  : "keys and values would exceed "
                      + limits.bytesMax()
                      + " bytes; remove some first");
    };
  }

  private static String onlyHalf(String all) {
    return "admins of some queues may use only half of the "
        + all
        + "; ask an admin of all queues to do it";
  }

  private static Rejection full(String limit, String problem) {
    return new Rejection.ResourceExhausted(limit, problem, RETRY_AFTER_MILLIS);
  }
}
