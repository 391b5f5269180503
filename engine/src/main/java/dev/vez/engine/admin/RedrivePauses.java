package dev.vez.engine.admin;

import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Pauses redrives while this node leads the group. Replicas must agree on what a redrive moves, so
 * each pause is an entry of the log. A pause expires by itself, so nothing needs to be undone if
 * this node fails or loses leadership.
 */
public final class RedrivePauses {

  /** Three intervals of the disk check, so that a late check does not let a redrive continue. */
  private static final int PAUSE_MILLIS = 3_000;

  private final QueueRuntime group;

  public RedrivePauses(QueueRuntime group) {
    this.group = group;
  }

  /**
   * Pauses all redrives, or extends their pauses. Must be called once per second for as long as
   * redrives should pause.
   */
  public void renew() {
    CompletableFuture<Void> _ =
        group
            .ask(QueueQueries::redrivesInProgress)
            .thenAccept(
                answer -> {
                  if (answer instanceof Result.Accepted<List<QueueId>>(var queues)) {
                    for (QueueId queue : queues) {
                      CompletionStage<?> _ = group.submit(new PauseRedrive(queue, PAUSE_MILLIS));
                    }
                  }
                });
  }
}
