package dev.vez.engine.access;

import dev.vez.ports.api.Caller;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ClusterStatus;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;

/** Cluster administration, with one caller's permissions enforced. */
record CheckedClusterAdmin(AdminAccess access, Caller caller, ClusterAdmin admin)
    implements ClusterAdmin {

  @Override
  public int nodeCount() {
    return admin.nodeCount();
  }

  @Override
  public CompletionStage<Result<ClusterStatus>> status() {
    return access.run(caller, RequiredRole.GLOBAL_VIEWER::check, admin::status);
  }

  @Override
  public CompletionStage<Result<Done>> removeNode(long nodeId) {
    return access.run(caller, RequiredRole.SUPERADMIN::check, () -> admin.removeNode(nodeId));
  }

  @Override
  public CompletionStage<Result<Done>> transferLeadership(long nodeId) {
    return access.run(
        caller, RequiredRole.SUPERADMIN::check, () -> admin.transferLeadership(nodeId));
  }
}
