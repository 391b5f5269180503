package dev.vez.engine.access;

import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.ports.api.Authentication;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authentication and authorization of this node's clients. */
public final class ClientAccess {

  private static final Logger LOG = LoggerFactory.getLogger(ClientAccess.class);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AccessControl control;
  private final UseCases useCases;
  private final ApiKeyChanges changes;
  private final Timers timers;
  private volatile boolean isStopped;

  /**
   * Creates the access layer of a node. Call {@link #start} next.
   *
   * @param changes commits that the whole cluster requires API keys
   */
  public ClientAccess(
      AccessControl control, UseCases useCases, ApiKeyChanges changes, Timers timers) {
    this.control = control;
    this.useCases = useCases;
    this.changes = changes;
    this.timers = timers;
  }

  /** Identifies the caller. */
  public Authentication authentication() {
    return control;
  }

  /** Everything that clients can do. */
  public UseCases useCases() {
    return useCases;
  }

  /** Whether this node requires an API key. */
  public boolean isKeyRequired() {
    return control.isRequired();
  }

  /**
   * Starts to check open streams. If this node has a bootstrap key, all other nodes will require
   * API keys too, even if their configuration does not mention them.
   */
  public void start() {
    control.start();
    if (control.hasBootstrapKey()) {
      requireEverywhere();
    }
  }

  /**
   * Runs an action once this node has applied the catalogue. Only then is {@link #isKeyRequired}
   * certain.
   */
  public void whenKeyPolicyKnown(Runnable action) {
    if (isStopped) {
      return;
    }
    CompletionStage<Void> _ =
        control
            .isRequiredEverywhere()
            .thenAccept(
                current -> {
                  if (current instanceof Result.Accepted<Boolean>) {
                    action.run();
                  } else {
                    timers.schedule(RETRY_NANOS, () -> whenKeyPolicyKnown(action));
                  }
                });
  }

  /** Stops all background tasks. */
  public void stop() {
    isStopped = true;
    control.stop();
  }

  private void requireEverywhere() {
    if (isStopped) {
      return;
    }
    // This node's copy of the catalogue may be older than a change by vez auth disable.
    CompletionStage<Void> _ =
        control
            .isRequiredEverywhere()
            .thenCompose(
                current ->
                    switch (current) {
                      case Result.Rejected<Boolean>(var reason) -> Result.completed(reason);
                      case Result.Accepted<Boolean>(var isRequired) when isRequired ->
                          CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE));
                      case Result.Accepted<Boolean> _ ->
                          changes.commit(
                              new RequireAuthentication(true, ApiKeyRecord.BOOTSTRAP_ID));
                    })
            .thenAccept(
                result -> {
                  if (result instanceof Result.Rejected<Done>(var reason)) {
                    LOG.debug("Other nodes do not require API keys yet: {}", reason);
                    timers.schedule(RETRY_NANOS, this::requireEverywhere);
                  } else {
                    LOG.info(
                        "API keys are now required. Unreachable nodes will require them once they"
                            + " reconnect");
                  }
                });
  }
}
