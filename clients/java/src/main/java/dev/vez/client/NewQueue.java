package dev.vez.client;

import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.QueueConfig;
import java.time.Duration;
import java.util.Objects;

/**
 * The settings of a queue to create.
 *
 * @param name 1 to 255 characters of {@code A-Z a-z 0-9 . _ - :}, the first a letter, digit or
 *     underscore
 * @param onEnqueueScript Lua source that defines {@code on_enqueue(msg)}; empty for none
 * @param onFailureScript Lua source that defines {@code on_failure(msg)}; empty for none
 * @param visibilityTimeout how long a lease lasts, 1 second to 12 hours; zero for the default of 30
 *     seconds
 */
public record NewQueue(
    String name, String onEnqueueScript, String onFailureScript, Duration visibilityTimeout) {

  public NewQueue {
    Arguments.text("name", name);
    Arguments.text("onEnqueueScript", onEnqueueScript);
    Arguments.text("onFailureScript", onFailureScript);
    if (!Objects.requireNonNull(visibilityTimeout, "visibilityTimeout").isZero()) {
      Arguments.positive("visibilityTimeout", visibilityTimeout);
    }
  }

  /** A queue without scripts, with the default visibility timeout. */
  public static NewQueue named(String name) {
    return new NewQueue(name, "", "", Duration.ZERO);
  }

  /** Returns a copy with the given {@code on_enqueue} script. */
  public NewQueue withOnEnqueue(String script) {
    return new NewQueue(name, script, onFailureScript, visibilityTimeout);
  }

  /** Returns a copy with the given {@code on_failure} script. */
  public NewQueue withOnFailure(String script) {
    return new NewQueue(name, onEnqueueScript, script, visibilityTimeout);
  }

  /** Returns a copy with the given visibility timeout. */
  public NewQueue withVisibilityTimeout(Duration timeout) {
    return new NewQueue(name, onEnqueueScript, onFailureScript, timeout);
  }

  CreateQueueRequest request() {
    return CreateQueueRequest.newBuilder()
        .setName(name)
        .setConfig(
            QueueConfig.newBuilder()
                .setOnEnqueueScript(onEnqueueScript)
                .setOnFailureScript(onFailureScript)
                .setVisibilityTimeoutMs(Arguments.millis(visibilityTimeout)))
        .build();
  }
}
