package dev.vez.systemtests.harness;

import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.QueueConfig;
import java.time.Duration;

/** A queue to create through {@code fila.v1}. Empty scripts and a zero timeout are not set. */
public record NewQueue(
    String name, String onEnqueueScript, String onFailureScript, Duration visibilityTimeout) {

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
                .setVisibilityTimeoutMs(visibilityTimeout.toMillis()))
        .build();
  }
}
