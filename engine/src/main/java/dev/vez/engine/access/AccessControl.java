package dev.vez.engine.access;

import dev.vez.domain.access.Permissions;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.engine.catalogue.ApiKeyView;
import dev.vez.ports.api.Authentication;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.Timers;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates callers by their API keys, and tells the transport when to check its open streams
 * again.
 *
 * <p>Each node looks up keys in its own copy of the catalogue, which may be stale. That is safe: a
 * write needs a log entry, which only the leader can commit, and the leader's copy has every
 * committed change. The leader of a named group has reached that group's fence instead, for which
 * revocations wait. A call that needs no entry runs only after this node has caught up with all
 * earlier changes ({@link #confirmed}).
 */
public final class AccessControl implements Authentication {

  /** Interval at which open streams are checked for expired keys. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final ApiKeyView keys;
  private final Supplier<CompletionStage<Result<Done>>> refresh;
  private final Clock clock;
  private final Timers timers;
  private final @Nullable TokenHash bootstrapKey;
  private final RequiredRole scriptAuthors;
  private final Caller anonymous = new Anonymous();
  private final Caller bootstrap = new Bootstrap();
  private volatile Runnable listener = () -> {};
  private volatile boolean isStopped;

  /** Whether this node has learned whether the cluster requires API keys. */
  private volatile boolean knowsKeyPolicy;

  /**
   * Creates the authentication of one node. Call {@link #start} next.
   *
   * @param refresh completes when this node has applied every change of the catalogue that was made
   *     before the call; rejected if there is no leader. Concurrent calls must be coalesced,
   *     because anyone can trigger them.
   */
  public AccessControl(
      ApiKeyView keys,
      AccessOptions options,
      Clock clock,
      Timers timers,
      Supplier<CompletionStage<Result<Done>>> refresh) {
    this.keys = keys;
    this.clock = clock;
    this.timers = timers;
    this.bootstrapKey = options.bootstrapKey();
    this.scriptAuthors = options.scriptAuthors();
    this.refresh = refresh;
    keys.onChange(this::changed);
  }

  /**
   * Starts the periodic check of open streams. Also finds out whether the cluster requires API
   * keys, so that the first call need not wait for that.
   */
  public void start() {
    CompletionStage<Result<Done>> _ = learn();
    timers.schedule(CHECK_NANOS, this::check);
  }

  /** Stops the periodic check. */
  public void stop() {
    isStopped = true;
  }

  private void check() {
    if (!isStopped) {
      if (isRequired()) {
        changed();
      }
      timers.schedule(CHECK_NANOS, this::check);
    }
  }

  private void changed() {
    listener.run();
  }

  @Override
  public void onChange(Runnable newListener) {
    listener = newListener;
  }

  /** Whether this node requires an API key. */
  public boolean isRequired() {
    return bootstrapKey != null || keys.isRequired();
  }

  /** Returns the role required to write scripts, in addition to the queue permission. */
  RequiredRole scriptAuthors() {
    return scriptAuthors;
  }

  /** Whether this node has a bootstrap key. */
  boolean hasBootstrapKey() {
    return bootstrapKey != null;
  }

  /** Asks the cluster whether every node requires an API key. */
  CompletionStage<Result<Boolean>> isRequiredEverywhere() {
    return learn().thenApply(learned -> learned.map(_ -> keys.isRequired()));
  }

  @Override
  public String credential(@Nullable String token) {
    if (token == null) {
      return "";
    }
    TokenHash hash = TokenHash.of(token);
    return bootstrapKey != null && bootstrapKey.matches(hash)
        ? ApiKeyRecord.BOOTSTRAP_ID
        : hash.text();
  }

  @Override
  public @Nullable Caller find(String credential) {
    if (credential.equals(ApiKeyRecord.BOOTSTRAP_ID)) {
      return bootstrap;
    }
    if (!isRequired()) {
      return knowsKeyPolicy ? anonymous : null;
    }
    ApiKeyView.Key key = keyOf(credential);
    return key == null || isExpired(key) ? null : new KeyOwner(key);
  }

  private ApiKeyView.@Nullable Key keyOf(String credential) {
    return credential.isEmpty() ? null : keys.find(TokenHash.parse(credential).bytes());
  }

  @Override
  public CompletionStage<Result<Caller>> ask(String credential) {
    if (bootstrapKey != null && credential.isEmpty()) {
      return Result.completed(missing());
    }
    return learn()
        .thenApply(
            refreshed ->
                switch (refreshed) {
                  case Result.Rejected<Done>(var reason) -> Result.rejected(reason);
                  case Result.Accepted<Done> _ -> {
                    Caller found = find(credential);
                    yield found == null
                        ? Result.rejected(credential.isEmpty() ? missing() : invalid())
                        : Result.accepted(found);
                  }
                });
  }

  private CompletionStage<Result<Done>> learn() {
    return refresh
        .get()
        .thenApply(
            refreshed -> {
              knowsKeyPolicy |= refreshed instanceof Result.Accepted<Done>;
              return refreshed;
            });
  }

  @Override
  public String keyId(String credential) {
    if (credential.equals(ApiKeyRecord.BOOTSTRAP_ID)) {
      return credential;
    }
    ApiKeyView.Key key = keyOf(credential);
    return key == null ? "" : key.record().id();
  }

  private static Rejection missing() {
    return new Rejection.Unauthenticated(
        "this broker requires an API key: send the header \"authorization: Bearer KEY\"");
  }

  private static Rejection invalid() {
    return new Rejection.Unauthenticated("the API key is unknown, revoked or expired");
  }

  private boolean isExpired(ApiKeyView.Key key) {
    ApiKeyRecord record = key.record();
    // Most keys never expire, so the clock is read only for those that do.
    return record.expiresAtMillis() != 0
        && record.isExpired(clock.wallMillis(), keys.logTimeMicros());
  }

  /**
   * Runs a call that may need no log entry, after this node has caught up with all earlier changes.
   * Without a leader, the call runs only for the bootstrap key or if the cluster requires no keys,
   * so that an operator can diagnose the problem.
   *
   * @param barrier completes when this node knows every revocation that has returned
   */
  <T> CompletionStage<Result<T>> confirmed(
      Caller caller,
      Supplier<CompletionStage<Result<T>>> call,
      Supplier<CompletionStage<Result<Done>>> barrier) {
    return caller instanceof KeyOwner
        ? barrier
            .get()
            .thenCompose(
                refreshed ->
                    refreshed instanceof Result.Rejected<Done>(var reason)
                        ? Result.completed(reason)
                        : call.get())
        : call.get();
  }

  /**
   * Runs a call if its caller is permitted to make it.
   *
   * @param check returns the missing permission, or null
   */
  static <T> CompletionStage<Result<T>> ifPermitted(
      Caller caller,
      Function<Permissions, @Nullable Rejection> check,
      Supplier<CompletionStage<Result<T>>> call) {
    Rejection refusal = caller.refusal();
    if (refusal == null) {
      refusal = check.apply(caller.permissions());
    }
    return refusal == null ? call.get() : Result.completed(refusal);
  }

  /** Anyone, while no API key is required. */
  private final class Anonymous implements Caller {

    @Override
    public String keyId() {
      return "";
    }

    @Override
    public Permissions permissions() {
      return isRequired() ? Permissions.NONE : Permissions.SUPERADMIN;
    }

    @Override
    public @Nullable Rejection refusal() {
      return isRequired() ? missing() : null;
    }
  }

  /** The operator who has configured the bootstrap key of a node. */
  private static final class Bootstrap implements Caller {

    @Override
    public String keyId() {
      return ApiKeyRecord.BOOTSTRAP_ID;
    }

    @Override
    public Permissions permissions() {
      return Permissions.SUPERADMIN;
    }

    @Override
    public @Nullable Rejection refusal() {
      return null;
    }
  }

  /** The owner of an API key in the catalogue. */
  private final class KeyOwner implements Caller {

    private final ApiKeyView.Key key;

    KeyOwner(ApiKeyView.Key key) {
      this.key = key;
    }

    @Override
    public String keyId() {
      return key.record().id();
    }

    @Override
    public String keyName() {
      return key.record().name();
    }

    @Override
    public String clientId() {
      return key.record().clientId();
    }

    @Override
    public String tenant() {
      return key.record().tenant();
    }

    @Override
    public Permissions permissions() {
      return key.permissions();
    }

    @Override
    public @Nullable Rejection refusal() {
      return isRequired() && (key.isRevoked() || isExpired(key)) ? invalid() : null;
    }
  }
}
