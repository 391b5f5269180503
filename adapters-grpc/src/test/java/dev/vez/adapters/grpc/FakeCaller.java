package dev.vez.adapters.grpc;

import dev.vez.adapters.grpc.codec.RelayedCaller;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.adapters.grpc.connection.FreeMemory;
import dev.vez.domain.access.Permissions;
import dev.vez.ports.api.Caller;
import dev.vez.ports.result.Rejection;
import io.grpc.Attributes;
import org.jspecify.annotations.Nullable;

/** A caller whose permissions a test can change. */
public final class FakeCaller implements Caller {

  public volatile Permissions permissions = Permissions.SUPERADMIN;
  public volatile @Nullable Rejection refusal;
  public volatile String tenant = "";
  private final String keyId;
  private final String clientId;

  public FakeCaller() {
    this("test");
  }

  /** Creates a caller with this API key, or without a key if the ID is empty. */
  public FakeCaller(String keyId) {
    this(keyId, keyId);
  }

  /** Creates a caller whose API key uses the limits of another one. */
  public FakeCaller(String keyId, String clientId) {
    this.keyId = keyId;
    this.clientId = clientId;
  }

  @Override
  public String keyId() {
    return keyId;
  }

  @Override
  public String clientId() {
    return clientId;
  }

  @Override
  public String tenant() {
    return tenant;
  }

  @Override
  public Permissions permissions() {
    return permissions;
  }

  @Override
  public @Nullable Rejection refusal() {
    return refusal;
  }

  /** Attributes of a call that this caller makes over connection 1. */
  public Attributes attributes() {
    return FreeMemory.addTo(
        CallOrigin.identify(
            Attributes.EMPTY,
            new CallOrigin(1, this, new RelayedCaller(1, "", "10.0.0.7:1", "test"))));
  }
}
