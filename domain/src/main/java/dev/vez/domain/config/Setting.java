package dev.vez.domain.config;

import static dev.vez.domain.config.SettingType.choice;
import static dev.vez.domain.config.SettingType.duration;
import static dev.vez.domain.config.SettingType.integer;

import dev.vez.domain.message.Publication;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The table of all settings of queues, tenants and shared limits. Validation, permissions, help and
 * docs/reference/settings.md derive from it. A new setting needs a row here, a field with the same
 * name in settings.proto, and the code that enforces it.
 */
@SuppressWarnings("ImmutableEnumChecker") // Types and defaults are immutable values.
public enum Setting {
  VISIBILITY_TIMEOUT(
      1,
      "visibility_timeout_ms",
      duration(1_000, 43_200_000),
      30_000L,
      Scope.QUEUE,
      "Duration of a lease. Clients extend the lease while a job runs."),
  TIMEOUT(
      2,
      "timeout_ms",
      duration(0, Publication.MILLIS_MAX),
      0L,
      Scope.QUEUE,
      "How long a job may run before its client stops it and fails the attempt; 0 for no limit."),
  MAX_ATTEMPTS(
      3,
      "max_attempts",
      integer(0, 999_999),
      20L,
      Scope.QUEUE,
      "Failed attempts after which a message becomes a dead letter; 0 for no limit."),
  RETRY_DELAYS(
      4,
      "retry_delays_ms",
      SettingType.DELAYS,
      List.of(1_000L, 10_000L, 60_000L, 300_000L, 600_000L),
      Scope.QUEUE,
      "Backoff before the first retry, the second, and so on. The last delay repeats, and each is"
          + " up to a quarter shorter."),
  DELAY(
      5,
      "delay_ms",
      duration(0, Publication.MILLIS_MAX),
      0L,
      Scope.QUEUE,
      "Delay of new messages, unless the message or the script sets one."),
  TTL(
      6,
      "ttl_ms",
      duration(0, Publication.MILLIS_MAX),
      0L,
      Scope.QUEUE,
      "Time to live of new messages, unless the message or the script sets one; 0 for no limit."),
  FAIR_BY(
      7,
      "fair_by",
      choice("messages", "time"),
      "messages",
      Scope.QUEUE,
      "Whether tenants get equal numbers of messages or equal worker time."),
  KEEP_ORDER(
      8,
      "keep_order",
      SettingType.BOOLEAN,
      false,
      Scope.QUEUE,
      "Whether a failed or snoozed message keeps its position and pauses its lane until the retry."
          + " A message without a lane pauses its tenant, unless the queue has a `per_lane` setting."),
  IDEMPOTENCY_SCOPE(
      9,
      "idempotency_scope",
      choice("tenant", "queue"),
      "tenant",
      Scope.QUEUE,
      "Whether idempotency keys are unique within a tenant or within the queue."),
  REQUIRE_TENANT(
      10,
      "require_tenant",
      SettingType.BOOLEAN,
      false,
      Scope.QUEUE,
      "Whether messages without a tenant are rejected."),
  DEAD_LETTER_QUEUE(
      40,
      "dead_letter_queue",
      SettingType.QUEUE,
      null,
      Scope.QUEUE,
      "Queue that receives the dead letters, instead of `NAME.dlq`. Several queues can share one."),
  IDEMPOTENCY_WINDOW(
      41,
      "idempotency_window_ms",
      duration(1_000, 86_400_000),
      null,
      Scope.QUEUE,
      "Fixed time for which an idempotency key is valid, whether or not its message still exists."),
  TAGS(
      42,
      "tags",
      SettingType.MAP,
      null,
      Scope.QUEUE,
      "Labels for people and tools, such as the queue's owner. The broker ignores them."),
  ATTRIBUTES(
      43,
      "attributes",
      SettingType.MAP,
      null,
      Scope.QUEUE,
      "Metadata that producers and workers can read. The SQS API stores its attributes here."),
  SHARED_LIMITS(
      11,
      "shared_limits",
      SettingType.LIMITS,
      null,
      Scope.QUEUE_LIMIT,
      "Shared limits of the queue. `llm:tokens` applies to every message, `customer:{tenant}` is"
          + " one limit per tenant, and `endpoint:*` lets messages name limits with this"
          + " prefix."),
  MAX_PER_CONSUMER(
      12,
      "max_per_consumer",
      integer(1, 999_999),
      null,
      Scope.QUEUE,
      "Maximum number of unsettled messages of one `Consume` stream of `fila.v1`."),
  ON_ENQUEUE(
      13,
      "on_enqueue",
      SettingType.SCRIPT,
      null,
      Scope.QUEUE,
      "Lua script that chooses the tenant, lane, weight and shared limits of each new message."),
  ON_FAILURE(
      14,
      "on_failure",
      SettingType.SCRIPT,
      null,
      Scope.QUEUE,
      "Lua script that decides what happens to a failed message."),
  PER_TENANT_CONCURRENCY(
      15,
      "per_tenant.concurrency",
      integer(0, 1_000_000),
      null,
      Scope.QUEUE_LIMIT,
      "Maximum number of running jobs of each tenant."),
  PER_TENANT_RATE(
      16,
      "per_tenant.rate",
      SettingType.DECIMAL,
      null,
      Scope.QUEUE_LIMIT,
      "Maximum number of deliveries per second for each tenant."),
  PER_TENANT_BURST(
      17,
      "per_tenant.burst",
      SettingType.DECIMAL,
      null,
      Scope.QUEUE_LIMIT,
      "Largest burst of deliveries for each tenant. Defaults to one second's worth, at least 1."),
  PER_TENANT_BACKLOG(
      18,
      "per_tenant.backlog",
      integer(0, 1_000_000_000_000L),
      null,
      Scope.QUEUE_LIMIT,
      "Maximum number of waiting messages of each tenant: pending, scheduled and retrying messages,"
          + " schedules, and follow-ups of batches. Further messages are rejected. With an API"
          + " key that is bound to the tenant, it also limits dead letters, outcomes and keys."),
  PER_LANE_CONCURRENCY(
      50,
      "per_lane.concurrency",
      integer(1, 1_000_000),
      null,
      Scope.QUEUE_LIMIT,
      "Maximum number of running jobs of each lane."),
  PER_LANE_RATE(
      51,
      "per_lane.rate",
      SettingType.HOURLY_OR_FASTER,
      null,
      Scope.QUEUE_LIMIT,
      "Maximum number of deliveries per second for each lane. The burst is one second's worth,"
          + " at least 1."),
  PAUSED(
      19,
      "paused",
      SettingType.BOOLEAN,
      false,
      Scope.ANY,
      "Whether deliveries are paused. Messages are still accepted."),
  CONCURRENCY(
      20,
      "concurrency",
      PER_TENANT_CONCURRENCY.type,
      null,
      Scope.TENANT_OR_LIMIT,
      "Maximum number of running jobs. Lowering the limit does not stop running jobs."),
  RATE(
      21,
      "rate",
      SettingType.DECIMAL,
      null,
      Scope.TENANT_OR_LIMIT,
      "Maximum number of deliveries per second, or of units if messages have amounts."),
  BURST(
      22,
      "burst",
      SettingType.DECIMAL,
      null,
      Scope.TENANT_OR_LIMIT,
      "Largest burst of deliveries or units. Defaults to one second's worth, at least 1."),
  BACKLOG(
      23,
      "backlog",
      PER_TENANT_BACKLOG.type,
      null,
      Scope.TENANT,
      "Maximum number of waiting messages, counted as for `per_tenant.backlog`."),
  WEIGHT(
      24,
      "weight",
      integer(1, Integer.MAX_VALUE),
      null,
      Scope.TENANT,
      "The tenant's share is proportional to its weight. Defaults to the script's weight, or 1.");

  /** The value of a numeric setting that is not set and has no default. */
  public static final long UNSET = -1;

  /** The targets that a setting applies to, and who may override it. */
  private enum Scope {
    /** Admins of the queue may override it. All other scopes require an admin of all queues. */
    QUEUE,
    QUEUE_LIMIT,
    TENANT,
    TENANT_OR_LIMIT,
    ANY
  }

  private static final List<Setting> ALL = List.of(values());

  private final int number;
  private final String path;
  private final SettingType type;
  private final @Nullable Object defaultValue;
  private final Scope scope;
  private final String help;

  Setting(
      int number,
      String path,
      SettingType type,
      @Nullable Object defaultValue,
      Scope scope,
      String help) {
    this.number = number;
    this.path = path;
    this.type = type;
    this.defaultValue = defaultValue;
    this.scope = scope;
    this.help = help;
  }

  /** Returns all settings, in the order of the table. */
  public static List<Setting> all() {
    return ALL;
  }

  /** Returns the setting with this path, or null. */
  public static @Nullable Setting find(String path) {
    return ALL.stream().filter(setting -> setting.path.equals(path)).findFirst().orElse(null);
  }

  /**
   * Returns the setting with this number.
   *
   * @throws IllegalArgumentException if this version does not know the number
   */
  public static Setting of(int number) {
    for (Setting setting : ALL) {
      if (setting.number == number) {
        return setting;
      }
    }
    throw new IllegalArgumentException("Unknown setting number " + number);
  }

  /** Identifies the setting in logs and stores: 1 to 63. Never changes. */
  public int number() {
    return number;
  }

  /** The name that users see: the path of its field in the protobuf message {@code Settings}. */
  public String path() {
    return path;
  }

  public SettingType type() {
    return type;
  }

  /** The value that applies if neither layer sets one, or null if there is none. */
  public @Nullable Object defaultValue() {
    return defaultValue;
  }

  /** What the setting does, for users. */
  public String help() {
    return help;
  }

  /** Whether targets of this kind have the setting. */
  public boolean appliesTo(Target.Kind kind) {
    return switch (scope) {
      case QUEUE, QUEUE_LIMIT -> kind == Target.Kind.QUEUE;
      case TENANT -> kind == Target.Kind.TENANT;
      case TENANT_OR_LIMIT -> kind != Target.Kind.QUEUE;
      case ANY -> true;
    };
  }

  /** Returns the kinds of targets that have the setting. */
  public List<Target.Kind> targets() {
    return Arrays.stream(Target.Kind.values()).filter(this::appliesTo).toList();
  }

  /** Whether only an admin of all queues may set or clear an override. */
  public boolean requiresGlobalAdmin() {
    return scope != Scope.QUEUE;
  }

  /** Whether its value is Lua source. */
  public boolean isScript() {
    return type.kind() == SettingType.Kind.SCRIPT;
  }

  /** Whether its value is a {@link TextMap}. */
  public boolean isMap() {
    return type.kind() == SettingType.Kind.MAP;
  }

  /**
   * Returns a number if it is in the setting's range, or {@link #UNSET}.
   *
   * @throws IllegalArgumentException if it is out of range
   */
  public long checked(long value) {
    if (value != UNSET && (value < type.min() || value > type.max())) {
      throw new IllegalArgumentException(path + ": " + type.problem(value));
    }
    return value;
  }

  /** Returns the burst that belongs to a rate, or null if this is not a rate. */
  public @Nullable Setting burst() {
    return this == RATE ? BURST : this == PER_TENANT_RATE ? PER_TENANT_BURST : null;
  }

  /** Returns the queue's {@code per_tenant} counterpart of this setting, or null. */
  public @Nullable Setting perTenant() {
    return switch (this) {
      case CONCURRENCY -> PER_TENANT_CONCURRENCY;
      case RATE -> PER_TENANT_RATE;
      case BURST -> PER_TENANT_BURST;
      case BACKLOG -> PER_TENANT_BACKLOG;
      default -> null;
    };
  }
}
