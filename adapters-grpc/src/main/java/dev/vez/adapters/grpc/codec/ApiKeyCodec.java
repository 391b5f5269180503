package dev.vez.adapters.grpc.codec;

import dev.vez.domain.access.Grant;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.ApiKeyInfo;
import dev.vez.ports.api.NewApiKey;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.fila.v1.AclPermission;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.protos.fila.v1.GetAclResponse;
import dev.vez.protos.fila.v1.ListApiKeysResponse;
import dev.vez.protos.vez.v1.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** Converts API keys and their permissions between protobuf messages and the API port. */
public final class ApiKeyCodec {

  private ApiKeyCodec() {}

  public static CreateApiKeyResponse created(NewApiKey key) {
    return CreateApiKeyResponse.newBuilder()
        .setKeyId(key.id())
        .setKey(key.token())
        .setIsSuperadmin(key.isSuperadmin())
        .build();
  }

  public static ListApiKeysResponse list(List<ApiKeyInfo> keys) {
    ListApiKeysResponse.Builder list = ListApiKeysResponse.newBuilder();
    for (ApiKeyInfo key : keys) {
      list.addKeys(
          dev.vez.protos.fila.v1.ApiKeyInfo.newBuilder()
              .setKeyId(key.id())
              .setName(key.name())
              .setCreatedAtMs(key.createdAtMillis())
              .setExpiresAtMs(key.expiresAtMillis())
              .setIsSuperadmin(key.isSuperadmin()));
    }
    return list.build();
  }

  public static GetAclResponse acl(ApiKeyInfo key) {
    GetAclResponse.Builder acl =
        GetAclResponse.newBuilder().setKeyId(key.id()).setIsSuperadmin(key.isSuperadmin());
    for (Grant grant : key.grants()) {
      acl.addPermissions(
          AclPermission.newBuilder()
              .setKind(grant.kind().name().toLowerCase(Locale.ROOT))
              .setPattern(grant.pattern()));
    }
    return acl.build();
  }

  /** Converts a permission of {@code fila.v1}. */
  public static Permission permission(AclPermission permission) {
    return Permission.newBuilder()
        .setKind(permission.getKind())
        .setPattern(permission.getPattern())
        .build();
  }

  /** Replaces the permissions of a key, unless one of them is invalid. */
  public static CompletionStage<Result<Done>> setPermissions(
      ApiKeyAdmin keys, String keyId, List<Permission> permissions) {
    List<Grant> grants = new ArrayList<>();
    for (Permission permission : permissions) {
      Grant.Kind kind =
          switch (permission.getKind()) {
            case "produce" -> Grant.Kind.PRODUCE;
            case "consume" -> Grant.Kind.CONSUME;
            case "admin" -> Grant.Kind.ADMIN;
            case "view" -> Grant.Kind.VIEW;
            default -> null;
          };
      if (kind == null) {
        return invalid("invalid kind: expected produce, consume, view or admin");
      }
      if (permission.getPattern().isEmpty()) {
        return invalid(
            "invalid pattern: expected *, the name of a queue, or a prefix such as orders.*");
      }
      grants.add(new Grant(kind, permission.getPattern()));
    }
    return keys.setGrants(keyId, grants.stream().distinct().toList());
  }

  private static CompletionStage<Result<Done>> invalid(String problem) {
    return Result.completed(new Rejection.InvalidArgument("permissions", problem));
  }
}
