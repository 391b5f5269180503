package dev.vez.engine.admin;

import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;

/** What the admin services of {@code default} need from the rest of their node. */
public interface GroupCoordinator {

  /** Is rejected unless all nodes allow named groups. */
  CompletionStage<Result<Done>> requireEnabled();

  /** Creates the group {@code queue:NAME}, unless the name has found another owner meanwhile. */
  CompletionStage<Result<Done>> createGroupFor(String queue);

  /**
   * Completes when all groups obey the changes that this node has applied; otherwise, the outcome
   * is unknown after a few seconds.
   */
  CompletionStage<Result<Done>> awaitFences();
}
