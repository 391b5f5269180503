package dev.vez.ports.api;

import dev.vez.domain.access.Permissions;
import dev.vez.ports.result.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * Who makes a call: the owner of an API key, or anyone if this broker requires no key. The caller
 * of a stream stays the same, and what it may do can change while the stream is open.
 */
public interface Caller {

  /** ID of the API key, {@code bootstrap} for the bootstrap key, empty without a key. */
  String keyId();

  /** Name of the API key, for people; empty without a key. */
  default String keyName() {
    return keyId();
  }

  /**
   * The client as which this caller uses limits that clients share. Keys that an admin of some
   * queues has created count as the key of this admin, who could otherwise use up everything with
   * many keys.
   */
  default String clientId() {
    return keyId();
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
