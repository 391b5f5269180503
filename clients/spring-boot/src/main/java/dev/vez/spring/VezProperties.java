package dev.vez.spring;

import dev.vez.client.LaneLimits;
import dev.vez.client.Limits;
import dev.vez.client.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code vez}. An unknown property is an error, and so is a duration without a
 * unit.
 *
 * <p>As in Spring Boot, the property names are public API, but these records are not: their
 * constructors change with each new property.
 *
 * @param addr Address of the broker, or of several nodes, such as https://node1:5555,node2:5555.
 * @param apiKey API key, if the broker requires one.
 * @param tlsCaCert File with the CA certificates to trust for an https address, in PEM format.
 * @param tlsCert File with a client certificate, if the broker requires one.
 * @param tlsKey File with the private key of the client certificate.
 * @param timeout How long a call may take, including connecting and retries.
 * @param idempotent Whether the client sends a message again if the outcome is unknown. The broker
 *     accepts the message only once.
 * @param outbox Whether VezTemplate inserts messages into the table vez_outbox, for vez relay.
 * @param workerName How operators see this worker. By default, its host and process ID.
 * @param listenersEnabled Whether this process runs the methods that have VezListener.
 * @param listeners Options of the listeners in this process, by the name of their queue.
 * @param shutdownTimeout How long running jobs may continue at shutdown, before they are stopped.
 * @param queues Settings to declare at start-up, by the name of the queue.
 * @param limits Shared limits to declare at start-up. Write a name with a colon in brackets, and
 *     escape the colon in a properties file.
 */
@ConfigurationProperties(prefix = "vez", ignoreUnknownFields = false)
public record VezProperties(
    @DefaultValue("http://localhost:5555") String addr,
    @DefaultValue("") String apiKey,
    @Nullable Path tlsCaCert,
    @Nullable Path tlsCert,
    @Nullable Path tlsKey,
    @DefaultValue("30s") Duration timeout,
    @DefaultValue("true") boolean idempotent,
    @DefaultValue("false") boolean outbox,
    @DefaultValue("") String workerName,
    @DefaultValue("true") boolean listenersEnabled,
    @DefaultValue Map<String, Listeners> listeners,
    @DefaultValue("20s") Duration shutdownTimeout,
    @DefaultValue Map<String, Queue> queues,
    @DefaultValue Map<String, SharedLimit> limits) {

  /** Does not contain the API key. */
  @Override
  public String toString() {
    return "VezProperties[addr=" + addr + ", queues=" + queues + ", limits=" + limits + "]";
  }

  /**
   * The options that the listeners of a queue share.
   *
   * @param concurrency Number of jobs that run in parallel in this process, 1 to 100,000.
   */
  public record Listeners(int concurrency) {

    static final Listeners DEFAULT = new Listeners(10);
  }

  /** The settings of a queue. The methods of {@link Settings} describe them. */
  public record Queue(
      @Nullable PerTenant perTenant,
      @Nullable PerLane perLane,
      @Nullable Boolean requireTenant,
      @Nullable List<String> sharedLimits,
      @Nullable Duration timeout,
      @Nullable Duration visibilityTimeout,
      @Nullable Integer maxAttempts,
      @Nullable List<Duration> retryDelays,
      @Nullable Duration delay,
      @Nullable Duration ttl,
      Settings.@Nullable FairBy fairBy,
      @Nullable Boolean keepOrder,
      @Nullable String deadLetterQueue) {

    Settings settings() {
      Settings all = Settings.of();
      all = with(all, perTenant, (each, limits) -> each.perTenant(limits.limits()));
      all = with(all, perLane, (each, limits) -> each.perLane(limits.limits()));
      all = with(all, requireTenant, Settings::requireTenant);
      all =
          with(all, sharedLimits, (each, names) -> each.sharedLimits(names.toArray(String[]::new)));
      all = with(all, timeout, Settings::timeout);
      all = with(all, visibilityTimeout, Settings::visibilityTimeout);
      all = with(all, maxAttempts, Settings::maxAttempts);
      all = with(all, retryDelays, (each, list) -> each.retryDelays(list.toArray(Duration[]::new)));
      all = with(all, delay, Settings::delay);
      all = with(all, ttl, Settings::ttl);
      all = with(all, fairBy, Settings::fairBy);
      all = with(all, keepOrder, Settings::keepOrder);
      return with(all, deadLetterQueue, Settings::deadLetterQueue);
    }
  }

  /** The limits of each tenant of a queue. See {@link Limits}. */
  public record PerTenant(
      @Nullable Integer concurrency,
      @Nullable Double rate,
      @Nullable Double burst,
      @Nullable Long backlog) {

    Limits limits() {
      Limits all = with(Limits.of(), concurrency, Limits::concurrency);
      all = with(all, rate, Limits::rate);
      all = with(all, burst, Limits::burst);
      return with(all, backlog, Limits::backlog);
    }
  }

  /** The limits of each lane of a queue. See {@link LaneLimits}. */
  public record PerLane(@Nullable Integer concurrency, @Nullable Double rate) {

    LaneLimits limits() {
      LaneLimits all = with(LaneLimits.of(), concurrency, LaneLimits::concurrency);
      return with(all, rate, LaneLimits::rate);
    }
  }

  /** The settings of a shared limit. The methods of {@link Settings} describe them. */
  public record SharedLimit(
      @Nullable Integer concurrency, @Nullable Double rate, @Nullable Double burst) {

    Settings settings() {
      Settings all = with(Settings.of(), concurrency, Settings::concurrency);
      all = with(all, rate, Settings::rate);
      return with(all, burst, Settings::burst);
    }
  }

  private static <T, V> T with(T target, @Nullable V value, BiFunction<T, V, T> setter) {
    return value == null ? target : setter.apply(target, value);
  }
}
