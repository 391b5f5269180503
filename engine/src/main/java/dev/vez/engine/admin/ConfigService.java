package dev.vez.engine.admin;

import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.admission.Utf8;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Service for the runtime configuration. Reads return durable entries only. */
public final class ConfigService implements ConfigAdmin {

  private static final long RETRY_AFTER_MILLIS = 1_000;

  private final AdminCalls calls;
  private final QueueRuntime group;
  private final Supplier<GroupCoordinator> coordinator;
  private final SettingsService settings;
  private final ConfigLimits limits;

  /**
   * @param settings commits the rates of shared limits
   * @param limits limits of the runtime configuration
   */
  public ConfigService(
      AdminCalls calls,
      QueueRuntime group,
      Supplier<GroupCoordinator> coordinator,
      SettingsService settings,
      ConfigLimits limits) {
    this.settings = settings;
    this.calls = calls;
    this.group = group;
    this.coordinator = coordinator;
    this.limits = limits;
  }

  @Override
  public CompletionStage<Result<Done>> setConfig(String key, String value) {
    return switch (parse(key, value)) {
      case ConfigParser.Text() ->
          key.equals(DirectoryRecord.PER_QUEUE_KEY) && value.equals("true")
              ? Result.then(coordinator.get().requireEnabled(), _ -> setEverywhere(key, value))
              : setEverywhere(key, value);
      case ConfigParser.Throttle(var change) ->
          calls.admit(
              null,
              answer ->
                  settings.commit(
                      change, answer, _ -> answer.complete(Result.accepted(Done.INSTANCE))));
      case ConfigParser.Invalid(var invalid) -> calls.admit(invalid, answer -> {});
    };
  }

  private CompletionStage<Result<Done>> setEverywhere(String key, String value) {
    return Result.then(
        calls.<Done>admit(null, answer -> set(key, value, answer)),
        _ -> coordinator.get().awaitFences());
  }

  /** Returns why {@link #setConfig} would reject an entry regardless of state, or null. */
  public static Rejection.@Nullable InvalidArgument check(String key, String value) {
    return parse(key, value) instanceof ConfigParser.Invalid(var invalid) ? invalid : null;
  }

  private static ConfigParser.Entry parse(String key, String value) {
    Rejection.InvalidArgument problem = checkKey(key);
    if (problem == null) {
      problem = RequestValidator.size("value", value, VALUE_BYTES_MAX);
    }
    return problem == null ? ConfigParser.parse(key, value) : new ConfigParser.Invalid(problem);
  }

  private static Rejection.@Nullable InvalidArgument checkKey(String key) {
    return key.isEmpty()
        ? new Rejection.InvalidArgument("key", "must not be empty")
        : RequestValidator.size("key", key, ScriptConfig.KEY_BYTES_MAX);
  }

  @Override
  public CompletionStage<Result<String>> getConfig(String key) {
    return calls.admit(
        checkKey(key),
        answer -> answer.complete(Result.accepted(group.catalogue().config().get(key).orElse(""))));
  }

  @Override
  public CompletionStage<Result<List<ConfigEntry>>> listConfig(String prefix, String startAfter) {
    Rejection problem = RequestValidator.size("prefix", prefix, ScriptConfig.KEY_BYTES_MAX);
    if (problem == null) {
      problem = RequestValidator.size("start_after", startAfter, ScriptConfig.KEY_BYTES_MAX);
    }
    // No key lies between a key and the same key with a NUL appended.
    String first = startAfter.compareTo(prefix) < 0 ? prefix : startAfter + '\0';
    return calls.admit(problem, answer -> answer.complete(Result.accepted(list(prefix, first))));
  }

  private List<ConfigEntry> list(String prefix, String first) {
    List<ConfigEntry> list = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<String, String> entry : group.catalogue().config().from(first).entrySet()) {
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

  private void set(String key, String value, CompletableFuture<Result<Done>> answer) {
    PendingCatalogueCommand<Done> call =
        new PendingCatalogueCommand<>(
            new SetConfig(key, value, limits),
            key.length() + value.length(),
            (answered, outcome) -> {
              switch ((SetConfig.Outcome) outcome) {
                case SetConfig.Changed() -> answered.accept(Done.INSTANCE);
                case SetConfig.LimitReached(var limit) ->
                    answered.refused(full(limit, limits, false));
              }
            });
    group.submit(call);
    CompletionStage<Void> _ = call.thenAccept(answer::complete);
  }

  /** Returns the rejection of a change that would exceed a limit of the configuration. */
  static Rejection full(
      SetConfig.LimitReached.Limit limit, ConfigLimits limits, boolean isRestricted) {
    boolean isEntries = limit == SetConfig.LimitReached.Limit.ENTRIES;
    String all = isEntries ? limits.entriesMax() + " entries" : limits.bytesMax() + " bytes";
    return new Rejection.ResourceExhausted(
        isEntries ? "config_entries" : "config_bytes",
        isRestricted
            ? "a queue admin's settings cannot use more of the %s than would remain free; remove some settings, or ask an admin of all queues to make the change"
                .formatted(all)
            : "settings and runtime configuration would exceed " + all + "; remove some first",
        RETRY_AFTER_MILLIS);
  }
}
