package dev.vez.engine.admission;

import dev.vez.domain.access.Grant;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.InvalidArgument;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Validates the parts of requests that can be checked without any state. Each check returns the
 * problem, or null. Problems contain the limit and the actual size, never the content.
 */
public final class RequestValidator {

  /** Maximum length of a job type, in bytes of UTF-8. */
  public static final int TYPE_BYTES_MAX = 128;

  private static final int QUEUE_NAME_LENGTH_MAX = 255;

  /** Maximum size of a cron expression, and of a time zone. */
  private static final int RULE_BYTES_MAX = 256;

  private final RequestLimits limits;

  public RequestValidator(RequestLimits limits) {
    this.limits = limits;
  }

  /** Checks the name of a queue that is to be used. */
  public static @Nullable InvalidArgument queueName(String field, String name) {
    // The name of a dead-letter queue may be longer, because it is the queue's name and a suffix.
    int lengthMax =
        name.endsWith(Catalogue.DEAD_LETTER_SUFFIX)
            ? QUEUE_NAME_LENGTH_MAX + Catalogue.DEAD_LETTER_SUFFIX.length()
            : QUEUE_NAME_LENGTH_MAX;
    return queueName(field, name, lengthMax);
  }

  /**
   * Checks the name of a queue that must exist. For an invalid name, returns "queue not found"
   * without a lookup, with the name cut to the maximum length.
   */
  public static @Nullable Rejection existingQueue(String field, String name) {
    InvalidArgument problem = queueName(field, name);
    if (problem == null || name.isEmpty()) {
      return problem;
    }
    return new Rejection.QueueNotFound(
        name.length() <= QUEUE_NAME_LENGTH_MAX
            ? name
            : name.substring(0, QUEUE_NAME_LENGTH_MAX) + "...");
  }

  /** Checks the name of a queue that is to be created. */
  public static @Nullable InvalidArgument newQueueName(String field, String name) {
    return queueName(field, name, QUEUE_NAME_LENGTH_MAX);
  }

  /** Checks the number of messages in a request. */
  public static @Nullable InvalidArgument batch(String field, int messages) {
    return messages <= PublishInput.MESSAGES_MAX
        ? null
        : exceeded(field, "messages", PublishInput.MESSAGES_MAX, messages);
  }

  /** Checks the retry key of a request with this many messages; null for none. */
  public static @Nullable InvalidArgument retry(@Nullable RetryKey retry, int messages) {
    if (retry == null) {
      return null;
    }
    if (retry.key().isEmpty()) {
      return new InvalidArgument("retry.key", "must not be empty; use a random string");
    }
    if (retry.windowMillis() < 1 || retry.windowMillis() > PublishInput.RETRY_WINDOW_MILLIS_MAX) {
      return new InvalidArgument(
          "retry.window_ms",
          "must be 1 to %d, but is %d"
              .formatted(PublishInput.RETRY_WINDOW_MILLIS_MAX, retry.windowMillis()));
    }
    boolean isValid = retry.positions().isEmpty() || retry.positions().size() == messages;
    int previous = -1;
    for (int position : retry.positions()) {
      isValid &= position > previous && position < PublishInput.MESSAGES_MAX;
      previous = position;
    }
    return isValid
        ? size("retry.key", retry.key(), PublishInput.IDEMPOTENCY_KEY_BYTES_MAX)
        : new InvalidArgument(
            "retry.positions",
            "must be empty, or have one position per message, ascending and below "
                + PublishInput.MESSAGES_MAX);
  }

  /** Checks the number of settlements in a request. */
  public static @Nullable InvalidArgument settlements(String field, int settlements) {
    return settlements <= SettleInput.SETTLEMENTS_MAX
        ? null
        : exceeded(field, "settlements", SettleInput.SETTLEMENTS_MAX, settlements);
  }

  /** Checks all fields of a message. */
  public @Nullable InvalidArgument message(PublishInput.Message message) {
    Map<String, String> headers = message.content().headers();
    if (headers.size() > limits.headersMax()) {
      return exceeded("headers", "headers", limits.headersMax(), headers.size());
    }
    for (String header : headers.keySet()) {
      long name = Utf8.sizeOf(header);
      if (name > limits.headerNameBytesMax()) {
        return exceeded("headers", "bytes per header name", limits.headerNameBytesMax(), name);
      }
    }
    int bytes = message.content().encoded().size();
    if (bytes > limits.messageBytesMax()) {
      return exceeded(
          "payload",
          "bytes of headers and payload (server.max_message_bytes, minus the delivery overhead)",
          limits.messageBytesMax(),
          bytes);
    }
    InvalidArgument problem =
        size("idempotency_key", message.idempotencyKey(), PublishInput.IDEMPOTENCY_KEY_BYTES_MAX);
    if (problem == null) {
      problem = tenant(message.content().requestedTenant());
    }
    if (problem == null) {
      problem = lane(message.content().lane());
    }
    if (problem == null) {
      problem = amounts(message.content().limits());
    }
    if (problem == null) {
      problem = type(message.content().type());
    }
    if (problem == null && !message.idempotencyKey().isEmpty()) {
      problem = withIdempotencyKey(message.options());
    }
    return problem == null ? options(message.options()) : problem;
  }

  /** Errors are prefixed with the type in brackets, and the prefix must be recognizable. */
  private static @Nullable InvalidArgument type(String type) {
    for (int i = 0; i < type.length(); i++) {
      char c = type.charAt(i);
      if (c == '[' || c == ']' || Character.isSpaceChar(c) || Character.isISOControl(c)) {
        return new InvalidArgument(
            "type", "must not contain whitespace, control characters or brackets");
      }
    }
    return size("type", type, TYPE_BYTES_MAX);
  }

  private static @Nullable InvalidArgument withIdempotencyKey(PublishOptions options) {
    return options.batch() == null
        ? null
        : new InvalidArgument(
            "idempotency_key",
            "a member of a batch cannot have one, because the follow-up would not wait for a duplicate; give the batch a unique key instead");
  }

  private static @Nullable InvalidArgument onConflict(PublishOptions options) {
    String problem =
        switch (options.onConflict()) {
          case null -> "unknown value; use fail, skip or replace";
          case FAIL -> null;
          case OnConflict _ when options.uniqueKey().isEmpty() -> "requires unique_key";
          case SKIP ->
              options.recurrence() == null
                  ? null
                  : "a schedule always updates the existing schedule; omit on_conflict";
          case REPLACE, REPLACE_ANY_TYPE ->
              options.batchTimeoutMillis() == 0
                  ? null
                  : "a batch cannot replace a batch; use skip, or cancel the old batch first";
        };
    return problem == null ? null : new InvalidArgument("on_conflict", problem);
  }

  /** Checks a tenant as producers send it; empty for none. */
  public static @Nullable InvalidArgument tenant(String tenant) {
    return tenant.equals(TenantSettings.EACH_TENANT)
        ? new InvalidArgument("tenant", "must not be \"*\", which stands for all tenants")
        : size("tenant", tenant, PublishInput.TENANT_BYTES_MAX);
  }

  /** Checks the name of a lane; empty for none. */
  public static @Nullable InvalidArgument lane(String lane) {
    return size("lane", lane, LaneRef.NAME_BYTES_MAX);
  }

  /** Checks the lane by which a request selects messages; empty for all. */
  public static @Nullable InvalidArgument laneOf(@Nullable String tenant, String lane) {
    return tenant == null && !lane.isEmpty()
        ? new InvalidArgument(
            "tenant", "is required with lane; use \"default\" for messages without a tenant")
        : lane(lane);
  }

  private @Nullable InvalidArgument amounts(Map<String, Integer> amounts) {
    if (amounts.size() > limits.sharedLimitsMax()) {
      return exceeded("limits", "shared limits", limits.sharedLimitsMax(), amounts.size());
    }
    for (Map.Entry<String, Integer> each : amounts.entrySet()) {
      long name = Utf8.sizeOf(each.getKey());
      if (name > limits.nameBytesMax()) {
        return exceeded("limits", "bytes per shared limit name", limits.nameBytesMax(), name);
      }
      if (each.getValue() < 1 || each.getValue() > LimitAmount.MAX) {
        return new InvalidArgument(
            "limits",
            "an amount must be 1 to %d, but is %d"
                .formatted(LimitAmount.MAX, Integer.toUnsignedLong(each.getValue())));
      }
    }
    return null;
  }

  private static @Nullable InvalidArgument options(PublishOptions options) {
    if (options.equals(PublishOptions.NONE)) {
      return null;
    }
    if (options.unsupported() != null) {
      return new InvalidArgument("message", options.unsupported());
    }
    InvalidArgument problem = duration("delay_ms", options.delayMillis());
    if (problem == null) {
      problem = duration("ttl_ms", options.ttlMillis());
    }
    if (problem == null) {
      problem = onConflict(options);
    }
    if (problem == null && options.maxDelayMillis() != 0) {
      problem =
          options.onConflict() == OnConflict.FAIL || options.onConflict() == OnConflict.SKIP
              ? new InvalidArgument(
                  "max_delay_ms", "requires unique_key, and on_conflict set to replace")
              : options.maxDelayMillis() < options.delayMillis()
                  ? new InvalidArgument(
                      "max_delay_ms",
                      "must be at least delay_ms (%d), but is %d"
                          .formatted(options.delayMillis(), options.maxDelayMillis()))
                  : duration("max_delay_ms", options.maxDelayMillis());
    }
    if (problem == null && options.keepMillis() != 0) {
      problem = keep(options);
    }
    if (problem == null && options.recurrence() != null) {
      problem = schedule(options, options.recurrence());
    }
    if (problem == null && options.batchTimeoutMillis() != 0) {
      problem = followUp(options);
    }
    return problem == null
        ? size("unique_key", options.uniqueKey(), PublishOptions.UNIQUE_KEY_BYTES_MAX)
        : problem;
  }

  private static @Nullable InvalidArgument keep(PublishOptions options) {

    return options.keepMillis() > Publication.KEEP_MILLIS_MAX
        ? exceeded(
            "keep_ms", "milliseconds (7 days)", Publication.KEEP_MILLIS_MAX, options.keepMillis())
        : null;
  }

  /** The cron expression and the zone are checked when the first time is computed. */
  private static @Nullable InvalidArgument schedule(PublishOptions options, Recurrence rule) {
    if (options.uniqueKey().isEmpty()) {
      return new InvalidArgument("repeat", "a schedule must have a unique key");
    }
    if (options.delayMillis() > 0 || options.maxDelayMillis() != 0 || options.keepMillis() != 0) {
      return new InvalidArgument(
          "repeat", "cannot be combined with delay_ms, max_delay_ms or keep_ms");
    }
    if (options.batch() != null || options.batchTimeoutMillis() != 0) {
      return new InvalidArgument("repeat", "cannot be combined with batch or batch_timeout_ms");
    }
    if (rule.isInterval() != rule.cron().isEmpty()) {
      return new InvalidArgument("repeat", "set exactly one of every_ms and cron");
    }
    if (rule.jitterMillis() > Recurrence.JITTER_MILLIS_MAX) {
      return exceeded(
          "repeat.jitter_ms",
          "milliseconds (one day)",
          Recurrence.JITTER_MILLIS_MAX,
          rule.jitterMillis());
    }
    if (rule.catchUpMillis() > Publication.MILLIS_MAX) {
      return duration("repeat.catch_up_ms", rule.catchUpMillis());
    }
    if (!rule.isInterval()) {
      InvalidArgument problem = size("repeat.cron", rule.cron(), RULE_BYTES_MAX);
      return problem == null ? size("repeat.zone", rule.zone(), RULE_BYTES_MAX) : problem;
    }

    if (!rule.zone().isEmpty()) {
      return new InvalidArgument("repeat.zone", "applies only to cron, not to every_ms");
    }
    return rule.everyMillis() >= Recurrence.EVERY_MILLIS_MIN
            && rule.everyMillis() <= Publication.MILLIS_MAX
        ? null
        : new InvalidArgument(
            "repeat.every_ms",
            "must be %d to %d milliseconds (ten years), but is %d"
                .formatted(
                    Recurrence.EVERY_MILLIS_MIN, Publication.MILLIS_MAX, rule.everyMillis()));
  }

  /** Checks the filters of a purge, retry or redrive; null or an empty lane selects all. */
  public @Nullable Rejection filters(@Nullable String tenant, String lane, @Nullable String error) {
    Rejection problem = tenantFilter(tenant);
    if (problem == null) {
      problem = laneOf(tenant, lane);
    }
    return problem == null && error != null
        ? size("error", error, NackMessage.ERROR_BYTES_MAX)
        : problem;
  }

  /** Checks the key of a batch or schedule. */
  public static @Nullable Rejection jobKey(JobKey key) {
    Rejection problem = existingQueue("queue", key.queue());
    if (problem == null) {
      problem = uniqueKeys("unique_key", List.of(key.uniqueKey()));
    }
    return problem == null ? tenant(key.tenant()) : problem;
  }

  /** Checks all fields of a lookup. */
  public static @Nullable Rejection lookup(Lookup request) {
    Rejection problem = existingQueue("queue", request.queue());
    if (problem == null) {
      problem =
          request.messageId().isEmpty()
              ? uniqueKeys("unique_key", List.of(request.uniqueKey()))
              : messageIds(
                  "message_id", List.of(request.messageId()), !request.uniqueKey().isEmpty());
    }
    if (problem == null && request.waitMillis() > Lookup.WAIT_MILLIS_MAX) {
      problem = exceeded("wait_ms", "milliseconds", Lookup.WAIT_MILLIS_MAX, request.waitMillis());
    }
    return problem == null ? tenant(request.tenant()) : problem;
  }

  /** Checks all fields of a cancellation. */
  public static @Nullable Rejection cancel(CancelRequest request) {
    Rejection problem = existingQueue("queue", request.queue());
    if (problem == null) {
      problem =
          request.messageIds().isEmpty()
              ? uniqueKeys("unique_keys", request.uniqueKeys())
              : messageIds("message_ids", request.messageIds(), !request.uniqueKeys().isEmpty());
    }
    return problem == null ? tenant(request.tenant()) : problem;
  }

  private static @Nullable InvalidArgument messageIds(
      String field, List<String> ids, boolean hasKeys) {
    if (hasKeys) {
      return new InvalidArgument(field, "cannot be combined with a unique key");
    }
    if (ids.size() > CancelRequest.JOBS_MAX) {
      return exceeded(field, "IDs", CancelRequest.JOBS_MAX, ids.size());
    }
    return ids.stream().allMatch(id -> MessageId.parse(id).isPresent())
        ? null
        : new InvalidArgument(field, "must be the ID of a message, a UUID with hyphens");
  }

  /** Checks the size of the result of a job. */
  public static @Nullable InvalidArgument result(WorkReport report) {
    int bytes = report.result().size();
    return bytes > WorkReport.RESULT_BYTES_MAX
        ? exceeded("result", "bytes", WorkReport.RESULT_BYTES_MAX, bytes)
        : null;
  }

  /** Checks the size of the progress of a job. */
  public static @Nullable InvalidArgument progress(Bytes progress) {
    return progress.size() > ExtendLease.PROGRESS_BYTES_MAX
        ? exceeded("progress", "bytes", ExtendLease.PROGRESS_BYTES_MAX, progress.size())
        : null;
  }

  private static @Nullable InvalidArgument followUp(PublishOptions options) {
    if (options.uniqueKey().isEmpty()) {
      return new InvalidArgument("unique_key", "the follow-up of a batch must have a unique key");
    }
    return options.delayMillis() > 0 || options.ttlMillis() > 0 || options.maxDelayMillis() > 0
        ? new InvalidArgument(
            "batch_timeout_ms",
            "the follow-up of a batch cannot have delay_ms, max_delay_ms or ttl_ms")
        : duration("batch_timeout_ms", options.batchTimeoutMillis());
  }

  /** Checks the batch that a producer joins or closes. */
  public static @Nullable InvalidArgument batchKey(BatchKey batch) {
    InvalidArgument problem = queueName("batch.queue", batch.queue());
    if (problem == null) {
      problem = uniqueKeys("batch.unique_key", List.of(batch.uniqueKey()));
    }
    return problem == null && MessageId.parse(batch.messageId()).isEmpty()
        ? new InvalidArgument(
            "batch.message_id", "must be the ID of the follow-up, a UUID with hyphens")
        : problem;
  }

  private static @Nullable InvalidArgument duration(String field, long millis) {
    if (millis >= PublishOptions.UNSET && millis <= Publication.MILLIS_MAX) {
      return null;
    }
    return new InvalidArgument(
        field,
        "must be 0 to %d milliseconds (ten years), but is %d"
            .formatted(Publication.MILLIS_MAX, millis));
  }

  /** Checks the keys by which a request identifies messages. */
  public static @Nullable InvalidArgument uniqueKeys(String field, List<String> keys) {
    if (keys.isEmpty() || keys.contains("")) {
      return new InvalidArgument(field, "a unique key is required");
    }
    if (keys.size() > CancelRequest.JOBS_MAX) {
      return exceeded(field, "keys", CancelRequest.JOBS_MAX, keys.size());
    }
    for (String key : keys) {
      InvalidArgument problem = size(field, key, PublishOptions.UNIQUE_KEY_BYTES_MAX);
      if (problem != null) {
        return problem;
      }
    }
    return null;
  }

  /** Checks the size of a text in UTF-8. */
  public static @Nullable InvalidArgument size(String field, String text, int bytesMax) {
    long bytes = Utf8.sizeOf(text);
    return bytes > bytesMax ? exceeded(field, "bytes", bytesMax, bytes) : null;
  }

  /** Checks a tenant; null if the request concerns all. */
  public @Nullable InvalidArgument tenantFilter(@Nullable String tenant) {
    return tenant == null ? null : size("tenant", tenant, limits.nameBytesMax());
  }

  /** Checks a required tenant, which a producer or a script may have chosen. */
  public @Nullable InvalidArgument effectiveTenant(String tenant) {
    return tenant.isEmpty()
        ? new InvalidArgument(
            "tenant", "must not be empty; use \"default\" for messages without a tenant")
        : size("tenant", tenant, limits.nameBytesMax());
  }

  /** Checks the union of the shared limits of a message, its queue and its script. */
  public @Nullable InvalidArgument allSharedLimits(EnqueueHookOutput output) {
    int count = output.sharedLimits().size();
    return count > limits.sharedLimitsMax()
        ? exceeded(
            "limits",
            "shared limits (from the message, the queue and its script together)",
            limits.sharedLimitsMax(),
            count)
        : null;
  }

  /** Checks the output of an {@code on_enqueue} script. */
  public @Nullable InvalidArgument verdict(EnqueueHookOutput output) {
    InvalidArgument problem = tenantFilter(output.tenant());
    if (problem == null && output.lane() != null) {
      problem = lane(output.lane());
    }
    if (problem != null) {
      return problem;
    }
    if (output.sharedLimits().size() > limits.sharedLimitsMax()) {
      return exceeded(
          "throttle_keys", "keys", limits.sharedLimitsMax(), output.sharedLimits().size());
    }
    for (String name : output.sharedLimits()) {
      problem = size("throttle_keys", name, limits.nameBytesMax());
      if (problem != null) {
        return problem;
      }
    }
    return size("name", output.options().uniqueKey(), PublishOptions.UNIQUE_KEY_BYTES_MAX);
  }

  /** Checks the source of a script. */
  public @Nullable InvalidArgument script(String field, String source) {
    long size = Utf8.sizeOf(source);
    return size > limits.scriptBytesMax()
        ? exceeded(field, "bytes (limits.script_bytes_max)", limits.scriptBytesMax(), size)
        : null;
  }

  /** Checks the duration of a lease extension. */
  public static @Nullable InvalidArgument extension(String field, long millis) {
    return millis >= 1 && millis <= Setting.VISIBILITY_TIMEOUT.type().max()
        ? null
        : new InvalidArgument(
            field,
            "must be 1 to "
                + Setting.VISIBILITY_TIMEOUT.type().max()
                + " milliseconds, but is "
                + millis);
  }

  /** Checks the queue patterns of the permissions of an API key. */
  public static @Nullable InvalidArgument permissions(List<String> patterns) {
    if (patterns.size() > ApiKeyAdmin.GRANTS_MAX) {
      return new InvalidArgument(
          "permissions",
          "at most "
              + ApiKeyAdmin.GRANTS_MAX
              + " permissions are allowed, but got "
              + patterns.size());
    }
    return patterns.stream()
        .map(RequestValidator::pattern)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** A pattern that could never match anything is a mistake, such as {@code orders*}. */
  private static @Nullable InvalidArgument pattern(String pattern) {
    if (pattern.equals(Grant.ALL)) {
      return null;
    }
    String name = pattern.endsWith(".*") ? pattern.substring(0, pattern.length() - 2) : pattern;
    if (queueName("pattern", name) == null) {
      return null;
    }
    String stem = name.endsWith("*") ? name.substring(0, name.length() - 1) : "";
    return new InvalidArgument(
        "permissions",
        stem.isEmpty() || queueName("pattern", stem) != null
            ? "invalid pattern: use *, a queue name, or a prefix such as orders.*"
            : "invalid pattern: did you mean \"" + stem + ".*\"?");
  }

  private static @Nullable InvalidArgument queueName(String field, String name, int lengthMax) {
    if (name.isEmpty()) {
      return new InvalidArgument(field, "the queue name is empty");
    }
    if (name.length() > lengthMax) {
      return exceeded(field, "characters", lengthMax, name.length());
    }
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (!isWordCharacter(c) && (i == 0 || (c != '.' && c != '-' && c != ':'))) {
        return new InvalidArgument(
            field,
            "invalid character at position %d; use letters, digits and any of . _ - :, beginning with a letter, digit or _"
                .formatted(i + 1));
      }
    }
    return null;
  }

  private static boolean isWordCharacter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  }

  private static InvalidArgument exceeded(String field, String what, long max, long actual) {
    return new InvalidArgument(
        field, "at most " + max + " " + what + " are allowed, but got " + actual);
  }
}
