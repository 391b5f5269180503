package dev.vez.app.config;

import static dev.vez.app.config.ValueType.address;
import static dev.vez.app.config.ValueType.choice;
import static dev.vez.app.config.ValueType.flag;
import static dev.vez.app.config.ValueType.maybe;
import static dev.vez.app.config.ValueType.text;
import static dev.vez.app.config.ValueType.url;
import static dev.vez.app.config.ValueType.wholeNumber;

import dev.vez.engine.EngineOptions;
import dev.vez.engine.hooks.OnScriptError;
import dev.vez.ports.limit.GroupShares;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/** All configuration keys. {@code docs/reference/configuration.md} contains the same table. */
public final class ConfigKeys {

  private static final long KIB = 1_024;
  private static final long MIB = 1_024 * KIB;
  private static final long GIB = 1_024 * MIB;
  private static final EngineOptions ENGINE = EngineOptions.DEFAULT;

  public static final ConfigKey<HostAndPort> LISTEN_ADDR =
      new ConfigKey<>(
          "server.listen_addr",
          address(),
          new HostAndPort("127.0.0.1", 5555),
          "Listen address for clients. Other machines can reach the broker only if this is"
              + " one of the host's network addresses, or `0.0.0.0` for all of them; either"
              + " requires an API key or `server.insecure`. The default in a cluster is"
              + " `0.0.0.0:5555`.");

  private static final HostAndPort LISTEN_ADDR_IN_CLUSTER = new HostAndPort("0.0.0.0", 5555);

  public static final ConfigKey<Long> MAX_MESSAGE_BYTES =
      new ConfigKey<>(
          "server.max_message_bytes",
          wholeNumber(64 * KIB, 64 * MIB),
          4 * MIB,
          "Maximum size of a request in bytes, including payload, headers and framing. Most"
              + " gRPC libraries limit received messages to 4 MiB: raise that limit in your"
              + " clients first ([clients.md](clients.md)), or workers cannot receive large"
              + " messages.");

  public static final ConfigKey<Long> DRAIN_TIMEOUT_MS =
      new ConfigKey<>(
          "server.drain_timeout_ms",
          wholeNumber(0, 600_000),
          ENGINE.drainMillis(),
          "Grace period for open calls on shutdown, in milliseconds.");

  public static final ConfigKey<Long> MAX_RUNNING =
      new ConfigKey<>(
          "queue.max_running",
          wholeNumber(1, 100_000_000),
          (long) ENGINE.initialSettings().leasesPerGroupMax(),
          "Maximum number of running jobs across all queues. Deliveries pause at the limit."
              + " Capped at one job per 4 KiB of heap (8 KiB in a cluster), measured when the"
              + " broker creates the data folder. [Shared by the queues](#what-queues-share).");

  public static final ConfigKey<Long> MAX_ATTEMPTS =
      new ConfigKey<>(
          "queue.max_attempts",
          wholeNumber(0, 1_000_000_000),
          (long) ENGINE.initialSettings().maxAttempts(),
          "Number of failed attempts after which a message moves to the dead-letter queue; 0 for no limit.");

  public static final ConfigKey<Long> GROUPS_MAX =
      new ConfigKey<>(
          "groups.max",
          wholeNumber(0, GroupShares.GROUPS_LIMIT),
          0L,
          "Maximum number of Raft groups besides `default`. If it is not 0, the groups"
              + " [divide the memory](#memory-of-groups). In a cluster, the smallest value of all nodes"
              + " applies.");

  public static final ConfigKey<Boolean> SCRIPTS_ENABLED =
      new ConfigKey<>(
          "lua.enabled",
          flag(),
          ENGINE.hooks().isEnabled(),
          "Whether scripts run. `false` (equivalent to `vez server --scripts off`) is for"
              + " emergencies: messages for queues with an `on_enqueue` script are rejected.");

  public static final ConfigKey<Long> SCRIPT_TIMEOUT_MS =
      new ConfigKey<>(
          "lua.default_timeout_ms",
          wholeNumber(1, 10_000),
          10L,
          "Time limit for a script call, in milliseconds. Time is measured in steps: 100,000"
              + " steps count as one millisecond.");

  public static final ConfigKey<Long> SCRIPT_MEMORY_BYTES =
      new ConfigKey<>(
          "lua.default_memory_limit_bytes",
          wholeNumber(16 * KIB, GIB),
          MIB,
          "Memory that a script call may allocate in total, in bytes, including garbage.");

  public static final ConfigKey<OnScriptError> SCRIPT_ON_ERROR =
      new ConfigKey<>(
          "lua.on_error",
          choice(OnScriptError.class),
          ENGINE.hooks().onError(),
          "What to do if an `on_enqueue` script fails: reject the message, or accept it as if the queue had no script. With `default`, a tenant that can make the script fail evades the script's limits.");

  public static final ConfigKey<Long> STORE_BYTES =
      new ConfigKey<>(
          "memory.store_bytes",
          wholeNumber(16 * MIB, 1_024 * GIB),
          160 * MIB,
          "Native memory for the store, in bytes: two fifths for write buffers, and the rest"
              + " for cached blocks and indexes.");

  public static final ConfigKey<Long> MESSAGE_CACHE_BYTES =
      new ConfigKey<>(
          "memory.message_cache_bytes",
          wholeNumber(MIB, 64 * GIB),
          ENGINE.messageCacheBytesMax(),
          "Heap for caching the next messages of all tenants, in bytes. The rest of the"
              + " backlog stays on disk. Payloads of new messages may use an additional 25%.");

  public static final ConfigKey<Long> REQUEST_BYTES =
      new ConfigKey<>(
          "memory.request_bytes",
          wholeNumber(MIB, 64 * GIB),
          64 * MIB,
          "Heap for unanswered requests, in bytes, including headers and keys. [Shared by"
              + " the clients](#shared-limits).");

  public static final ConfigKey<Long> DISK_RESERVE_BYTES =
      new ConfigKey<>(
          "storage.disk_reserve_bytes",
          wholeNumber(0, 1_024 * 1_024 * GIB),
          ENGINE.diskReserveBytes(),
          "Free disk space in bytes below which new messages are rejected; 0 to disable."
              + " Operations that free space still work.");

  public static final ConfigKey<Long> STORAGE_BYTES =
      new ConfigKey<>(
          "storage.max_bytes",
          wholeNumber(0, 1_024 * 1_024 * GIB),
          0L,
          "Maximum size of the data folder in bytes, at which Vez treats the disk as full; 0 for the size of the disk.");

  public static final ConfigKey<Long> SCRIPT_BYTES =
      new ConfigKey<>(
          "limits.script_bytes_max",
          wholeNumber(1, MIB),
          (long) ENGINE.limits().scriptBytesMax(),
          "Maximum size of a script, in bytes.");

  public static final ConfigKey<Long> CONNECTIONS =
      new ConfigKey<>(
          "limits.connections_max",
          wholeNumber(2, 1_000_000),
          4_096L,
          "Maximum number of client connections. At the limit, a new connection replaces the"
              + " longest-idle connection. Open calls, including streams, are limited to four"
              + " times this number. [Shared by the clients](#shared-limits).");

  public static final ConfigKey<Optional<URI>> OTLP_ENDPOINT =
      new ConfigKey<>(
          "telemetry.otlp_endpoint",
          maybe(url()),
          Optional.empty(),
          "OpenTelemetry collector that receives metrics and traces (OTLP over gRPC).");

  public static final ConfigKey<String> SERVICE_NAME =
      new ConfigKey<>(
          "telemetry.service_name",
          text(255),
          "vez",
          "Service name of this broker in metrics and traces.");

  public static final ConfigKey<Boolean> METRICS_KEYS =
      new ConfigKey<>(
          "telemetry.tenant_labels",
          flag(),
          true,
          "Whether metrics are labeled with the names of the busiest tenants and shared"
              + " limits, and the tenants that wait longest. These names may identify your"
              + " customers. If false, all are counted as `other`.");

  public static final ConfigKey<Level> LOG_LEVEL =
      new ConfigKey<>(
          "log.level",
          choice(Level.class),
          Level.INFO,
          "Minimum level for Vez's own log messages. Libraries log only warnings and errors.");

  public static final ConfigKey<LogFormat> LOG_FORMAT =
      new ConfigKey<>(
          "log.format",
          choice(LogFormat.class),
          LogFormat.TEXT,
          "Format of log messages: a line of text, or a JSON object per line ([monitoring.md](../operations/monitoring.md#logs)).");

  /** In the order of the documentation. */
  public static final List<ConfigKey<?>> ALL =
      withCluster(
          LISTEN_ADDR,
          MAX_MESSAGE_BYTES,
          DRAIN_TIMEOUT_MS,
          AuthKeys.INSECURE,
          HttpKeys.LISTEN_ADDR,
          HttpKeys.METRICS_TOKEN,
          HttpKeys.CONSOLE_ACTIONS,
          AuthKeys.BOOTSTRAP_KEY,
          AuthKeys.BOOTSTRAP_KEY_FILE,
          AuthKeys.SCRIPTS,
          AuthKeys.AUDIT_FILE,
          TlsKeys.CERTIFICATE,
          TlsKeys.KEY,
          TlsKeys.AUTHORITIES,
          MAX_RUNNING,
          MAX_ATTEMPTS,
          GROUPS_MAX,
          SCRIPTS_ENABLED,
          SCRIPT_TIMEOUT_MS,
          SCRIPT_MEMORY_BYTES,
          SCRIPT_ON_ERROR,
          STORE_BYTES,
          MESSAGE_CACHE_BYTES,
          REQUEST_BYTES,
          DISK_RESERVE_BYTES,
          STORAGE_BYTES,
          SCRIPT_BYTES,
          CONNECTIONS,
          OTLP_ENDPOINT,
          SERVICE_NAME,
          METRICS_KEYS,
          LOG_LEVEL,
          LOG_FORMAT);

  private ConfigKeys() {}

  /** Returns the key with this name, for example {@code server.listen_addr}. */
  static Optional<ConfigKey<?>> named(String name) {
    return ALL.stream().filter(key -> key.name().equals(name)).findFirst();
  }

  /** Returns the listen address for clients, whose default depends on other settings. */
  static HostAndPort listenAddress(ConfigValues values) {
    return values.get(ClusterKeys.ENABLED) && values.whereSet(LISTEN_ADDR).isEmpty()
        ? LISTEN_ADDR_IN_CLUSTER
        : values.get(LISTEN_ADDR);
  }

  private static List<ConfigKey<?>> withCluster(ConfigKey<?>... others) {
    return Stream.concat(Arrays.stream(others), ClusterKeys.ALL.stream())
        .<ConfigKey<?>>map(key -> key)
        .toList();
  }
}
