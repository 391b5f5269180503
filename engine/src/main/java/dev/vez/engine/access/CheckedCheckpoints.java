package dev.vez.engine.access;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.Checkpoints;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;

/** Checkpoints for one caller, who must be a superadmin because they contain all messages. */
record CheckedCheckpoints(AdminAccess access, Caller caller, Checkpoints checkpoints)
    implements Checkpoints {

  @Override
  public CompletionStage<Result<Checkpoint>> create() {
    return access.run(caller, RequiredRole.SUPERADMIN::check, checkpoints::create);
  }

  @Override
  public CompletionStage<Result<Bytes>> read(String id, String file, long offset) {
    return access.run(
        caller, RequiredRole.SUPERADMIN::check, () -> checkpoints.read(id, file, offset));
  }
}
