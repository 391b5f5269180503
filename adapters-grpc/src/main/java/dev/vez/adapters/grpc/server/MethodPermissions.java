package dev.vez.adapters.grpc.server;

import dev.vez.domain.access.Permissions;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Rejection;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The permission that each method requires before its request is read. Permissions for single
 * queues are checked later, when the queue is known. A method that is missing here is rejected.
 */
final class MethodPermissions {

  /** The permission that a caller needs. */
  enum Requirement {
    /** Nothing. Health probes send no API key. */
    NOTHING(null),
    /** Any valid API key. */
    KEY(null),
    ANY_VIEWER(RequiredRole.ANY_VIEWER),
    GLOBAL_VIEWER(RequiredRole.GLOBAL_VIEWER),
    ANY_ADMIN(RequiredRole.ANY_ADMIN),
    GLOBAL_ADMIN(RequiredRole.GLOBAL_ADMIN),
    SUPERADMIN(RequiredRole.SUPERADMIN);

    private final @Nullable RequiredRole role;

    Requirement(@Nullable RequiredRole role) {
      this.role = role;
    }

    /** Whether these methods are administrative, and therefore audited. */
    boolean isAdministrative() {
      return role != null;
    }

    /** Returns the rejection if the permissions are not sufficient, else null. */
    @Nullable Rejection check(Permissions permissions) {
      return role == null ? null : role.check(permissions);
    }
  }

  private static final Map<String, Requirement> BY_METHOD =
      Map.ofEntries(
          entry(FilaServiceGrpc.getEnqueueMethod(), Requirement.KEY),
          entry(FilaServiceGrpc.getConsumeMethod(), Requirement.KEY),
          entry(FilaServiceGrpc.getAckMethod(), Requirement.KEY),
          entry(FilaServiceGrpc.getNackMethod(), Requirement.KEY),
          entry(FilaAdminGrpc.getCreateQueueMethod(), Requirement.ANY_ADMIN),
          entry(FilaAdminGrpc.getDeleteQueueMethod(), Requirement.ANY_ADMIN),
          entry(FilaAdminGrpc.getSetConfigMethod(), Requirement.GLOBAL_ADMIN),
          entry(FilaAdminGrpc.getGetConfigMethod(), Requirement.GLOBAL_ADMIN),
          entry(FilaAdminGrpc.getListConfigMethod(), Requirement.GLOBAL_ADMIN),
          entry(FilaAdminGrpc.getGetStatsMethod(), Requirement.ANY_VIEWER),
          entry(FilaAdminGrpc.getRedriveMethod(), Requirement.GLOBAL_ADMIN),
          entry(FilaAdminGrpc.getListQueuesMethod(), Requirement.ANY_VIEWER),
          entry(FilaAdminGrpc.getCreateApiKeyMethod(), Requirement.ANY_ADMIN),
          entry(FilaAdminGrpc.getSetAclMethod(), Requirement.ANY_ADMIN),
          entry(FilaAdminGrpc.getRevokeApiKeyMethod(), Requirement.GLOBAL_ADMIN),
          entry(FilaAdminGrpc.getListApiKeysMethod(), Requirement.GLOBAL_ADMIN),
          entry(FilaAdminGrpc.getGetAclMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezServiceGrpc.getPublishMethod(), Requirement.KEY),
          entry(VezServiceGrpc.getSubscribeMethod(), Requirement.KEY),
          entry(VezServiceGrpc.getCancelMethod(), Requirement.KEY),
          entry(VezServiceGrpc.getLookupMethod(), Requirement.KEY),
          entry(VezServiceGrpc.getCloseBatchMethod(), Requirement.KEY),
          entry(VezServiceGrpc.getCancelAllMethod(), Requirement.ANY_ADMIN),
          entry(VezServiceGrpc.getPublishMessagesMethod(), Requirement.KEY),
          entry(VezServiceGrpc.getReceiveMethod(), Requirement.KEY),
          entry(VezServiceGrpc.getSettleMessagesMethod(), Requirement.KEY),
          entry(VezServiceGrpc.getFindGroupsMethod(), Requirement.KEY),
          entry(VezAdminGrpc.getRedriveMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getDeclareMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getOverrideMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getGetSettingsMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getListSettingsMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getDescribeQueuesMethod(), Requirement.KEY),
          entry(VezAdminGrpc.getDescribeSettingsMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getExplainMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getPeekMessagesMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getGetOverviewMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getGetVersionMethod(), Requirement.KEY),
          entry(VezAdminGrpc.getGetHealthMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getRetryMessageMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getRedriveMessageMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getDeadLetterMessageMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getRetryMessagesMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getStopJobMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getChangeBatchMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getChangeScheduleMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getDeclareSchedulesMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getListBatchMembersMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getDeleteMessageMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getPurgeMessagesMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getEraseTenantMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getListLanesMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getPauseMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getPreviewScriptMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getCreateCheckpointMethod(), Requirement.SUPERADMIN),
          entry(VezAdminGrpc.getReadCheckpointMethod(), Requirement.SUPERADMIN),
          entry(VezAdminGrpc.getListQueuesMethod(), Requirement.ANY_VIEWER),
          entry(VezAdminGrpc.getDeleteQueueMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getListSharedLimitsMethod(), Requirement.GLOBAL_VIEWER),
          entry(VezAdminGrpc.getSetConfigMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getGetConfigMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getListConfigMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getCreateApiKeyMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getSetPermissionsMethod(), Requirement.ANY_ADMIN),
          entry(VezAdminGrpc.getListApiKeysMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getRevokeApiKeyMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getDisableAuthenticationMethod(), Requirement.SUPERADMIN),
          entry(VezAdminGrpc.getCreateGroupMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getAddGroupPatternsMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getMoveGroupMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getDeleteGroupMethod(), Requirement.GLOBAL_ADMIN),
          entry(VezAdminGrpc.getListGroupsMethod(), Requirement.GLOBAL_VIEWER),
          entry(ClusterAdminGrpc.getGetStatusMethod(), Requirement.GLOBAL_VIEWER),
          entry(ClusterAdminGrpc.getRemoveNodeMethod(), Requirement.SUPERADMIN),
          entry(ClusterAdminGrpc.getTransferLeadershipMethod(), Requirement.SUPERADMIN),
          entry(HealthGrpc.getCheckMethod(), Requirement.NOTHING),
          entry(HealthGrpc.getWatchMethod(), Requirement.NOTHING),
          entry(ServerReflectionGrpc.getServerReflectionInfoMethod(), Requirement.KEY));

  private MethodPermissions() {}

  /** Returns what a method requires, null if the table does not contain it. */
  static @Nullable Requirement of(MethodDescriptor<?, ?> method) {
    return InProcessServer.isAuthentication(method.getFullMethodName())
        ? Requirement.KEY
        : BY_METHOD.get(method.getFullMethodName());
  }

  private static Map.Entry<String, Requirement> entry(
      MethodDescriptor<?, ?> method, Requirement requirement) {
    return Map.entry(method.getFullMethodName(), requirement);
  }
}
