package dev.vez.domain.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the scheduler enforces for one tenant, or for each tenant of a queue. Each
 * number is {@link Setting#UNSET} if it is not set.
 *
 * @param concurrency maximum number of leased messages
 * @param backlog maximum number of pending messages
 * @param weight replaces the weight of the messages
 * @param isPaused whether deliveries are stopped
 * @param isFairByTime whether turns are charged by worker time, and not by messages
 * @param rate limits the number of deliveries per second, null if it is not set
 */
public record TenantSettings(
    long concurrency,
    long backlog,
    long weight,
    boolean isPaused,
    boolean isFairByTime,
    @Nullable RateLimit rate) {

  /** Wildcard for each tenant of a queue. */
  public static final String EACH_TENANT = "*";

  /** A value of {@link Setting#FAIR_BY}: each message costs the same. */
  public static final long BY_MESSAGES = 0;

  /** A value of {@link Setting#FAIR_BY}: a message costs the worker time that it needs. */
  public static final long BY_TIME = 1;

  /** The settings that {@link #get} and {@link #with} accept. */
  public static final List<Setting> SETTINGS =
      List.of(
          Setting.CONCURRENCY,
          Setting.BACKLOG,
          Setting.WEIGHT,
          Setting.PAUSED,
          Setting.RATE,
          Setting.BURST,
          Setting.FAIR_BY);

  /** Nothing is set. */
  public static final TenantSettings NONE =
      new TenantSettings(Setting.UNSET, Setting.UNSET, Setting.UNSET, false);

  public TenantSettings {
    Setting.CONCURRENCY.checked(concurrency);
    Setting.BACKLOG.checked(backlog);
    Setting.WEIGHT.checked(weight);
  }

  /** Creates settings without a rate, for tenants whose turns are charged by messages. */
  public TenantSettings(long concurrency, long backlog, long weight, boolean isPaused) {
    this(concurrency, backlog, weight, isPaused, false, null);
  }

  /** Returns the maximum number of leased messages, {@link Long#MAX_VALUE} if it is not set. */
  public long concurrencyMax() {
    return concurrency == Setting.UNSET ? Long.MAX_VALUE : concurrency;
  }

  /** Returns a setting as a number, or {@link Setting#UNSET}. A pause is 1. */
  public long get(Setting setting) {
    return switch (setting) {
      case CONCURRENCY -> concurrency;
      case BACKLOG -> backlog;
      case WEIGHT -> weight;
      case PAUSED -> isPaused ? 1 : Setting.UNSET;
      case RATE -> rate == null ? Setting.UNSET : rate.rateMicros();
      case BURST -> rate == null ? Setting.UNSET : rate.burstMicros();
      case FAIR_BY -> isFairByTime ? BY_TIME : BY_MESSAGES;
      default -> throw new IllegalArgumentException("Expected one of " + SETTINGS);
    };
  }

  /** Returns a copy with another value for one setting, in the form that {@link #get} returns. */
  public TenantSettings with(Setting setting, long value) {
    RateLimit nextRate = rate;
    if (setting == Setting.RATE || setting == Setting.BURST) {
      long rateMicros = setting == Setting.RATE ? value : Math.max(0, get(Setting.RATE));
      long burstMicros = setting == Setting.BURST ? value : Math.max(0, get(Setting.BURST));
      nextRate = value == Setting.UNSET ? null : new RateLimit(rateMicros, burstMicros);
    }
    return new TenantSettings(
        setting == Setting.CONCURRENCY ? value : concurrency,
        setting == Setting.BACKLOG ? value : backlog,
        setting == Setting.WEIGHT ? value : weight,
        setting == Setting.PAUSED ? value != Setting.UNSET : isPaused,
        setting == Setting.FAIR_BY ? value == BY_TIME : isFairByTime,
        nextRate);
  }
}
