package dev.vez.systemtests.harness;

import dev.vez.protos.fila.v1.AclPermission;
import dev.vez.protos.fila.v1.CreateApiKeyRequest;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.RevokeApiKeyRequest;
import dev.vez.protos.fila.v1.SetAclRequest;
import io.grpc.MethodDescriptor;

/** Creates and revokes API keys. */
public final class ApiKeys {

  private ApiKeys() {}

  /**
   * Creates a key.
   *
   * @param permissions for example {@code consume:orders}
   */
  public static CreateApiKeyResponse create(TestClient root, String name, String... permissions) {
    CreateApiKeyResponse key =
        call(
            root,
            FilaAdminGrpc.getCreateApiKeyMethod(),
            CreateApiKeyRequest.newBuilder().setName(name).build());
    if (permissions.length > 0) {
      SetAclRequest.Builder request = SetAclRequest.newBuilder().setKeyId(key.getKeyId());
      for (String permission : permissions) {
        String[] parts = permission.split(":", 2);
        request.addPermissions(AclPermission.newBuilder().setKind(parts[0]).setPattern(parts[1]));
      }
      var _ = call(root, FilaAdminGrpc.getSetAclMethod(), request.build());
    }
    return key;
  }

  /** Creates a key that may do everything. */
  public static CreateApiKeyResponse createSuperadmin(TestClient root, String name) {
    return call(
        root,
        FilaAdminGrpc.getCreateApiKeyMethod(),
        CreateApiKeyRequest.newBuilder().setName(name).setIsSuperadmin(true).build());
  }

  public static void revoke(TestClient root, String keyId) {
    var _ =
        call(
            root,
            FilaAdminGrpc.getRevokeApiKeyMethod(),
            RevokeApiKeyRequest.newBuilder().setKeyId(keyId).build());
  }

  private static <Q, R> R call(TestClient root, MethodDescriptor<Q, R> method, Q request) {
    return root.call(method, request).toCompletableFuture().join();
  }
}
