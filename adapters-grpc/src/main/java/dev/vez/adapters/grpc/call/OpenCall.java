package dev.vez.adapters.grpc.call;

/**
 * An open client call. {@link OpenCallRegistry} calls these methods on its own threads,
 * concurrently with the transport and the engine.
 */
public interface OpenCall {

  /** Ends the call if it has timed out. Streams never time out. */
  default void endIfOverdue(long nowNanos) {}

  /**
   * Called when the server drains. Ends the call, unless it is being executed and will be answered.
   */
  void drain();

  /**
   * Called when callers' permissions have changed or been confirmed. Ends the call if its caller is
   * no longer authorized. A unary call continues, because it was authorized when it started.
   */
  default void callerChanged() {}

  /** Called when the server stops. Ends the call unconditionally. */
  void abandon();
}
