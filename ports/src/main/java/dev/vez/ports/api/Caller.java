package dev.vez.ports.api;

import dev.vez.domain.access.Permissions;
import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.result.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * Who makes a call: the owner of an API key, or anyone if this broker requires no key. A stream's
 * caller never changes, but the caller's permissions can change while the stream is open.
 */
public interface Caller {

  /** ID of the API key, {@code bootstrap} for the bootstrap key, empty without a key. */
  String keyId();

  /** Display name of the API key; empty without a key. */
  default String keyName() {
    return keyId();
  }

  /**
   * The client whose quotas this caller uses. Keys created by a queue admin count as that admin's
   * key, so that the admin cannot gain quota by creating more keys.
   */
  default String clientId() {
    return keyId();
  }

  /**
   * Like {@link #clientId}, but a bound key that a queue admin has created is a {@linkplain
   * FairQuota#partOf part} of that client, so that it cannot use up what the admin's other keys
   * need.
   */
  default String shareId() {
    return tenant().isEmpty() || clientId().equals(keyId())
        ? clientId()
        : FairQuota.partOf(clientId(), keyId());
  }

  /** The only tenant whose messages the caller may publish and cancel; empty for any. */
  default String tenant() {
    return "";
  }

  /** What the caller may do now. */
  Permissions permissions();

  /** Why the caller may not continue at all: its key was revoked or has expired. Null if it may. */
  @Nullable Rejection refusal();
}
