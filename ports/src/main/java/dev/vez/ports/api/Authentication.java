package dev.vez.ports.api;

import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the caller. Never blocks.
 *
 * <p>Callers are identified by credentials. A node that relays a call passes them on, and the
 * leader decides.
 */
public interface Authentication {

  /**
   * Returns the credential of a call, from which nobody can derive the API key.
   *
   * @param token the API key, or null if the call has none
   */
  String credential(@Nullable String token);

  /**
   * Returns the caller with a credential as far as this node knows, or null. Costs less than a
   * microsecond, however many API keys there are.
   */
  @Nullable Caller find(String credential);

  /**
   * Asks the cluster who the caller is. Used if {@link #find} returns null: this node may not know
   * a new key yet.
   *
   * @return the caller, or the reason why the call is rejected
   */
  CompletionStage<Result<Caller>> ask(String credential);

  /**
   * Returns the ID of the API key with this credential, even if it has expired, or an empty string
   * if this node does not know it. Only for the audit log.
   */
  String keyId(String credential);

  /**
   * Sets the listener for permission changes. There is only one listener, which checks all open
   * streams.
   */
  void onChange(Runnable listener);
}
