package dev.vez.ports.api;

/**
 * A stream on which a producer sends publish requests. Once a request is rejected because this node
 * is not the leader, all later ones are rejected too, even if this node leads again. So the
 * producer can send all of them again, in order, on another stream. Thread-safe.
 */
public final class PublishSequence {

  private volatile boolean isBroken;

  /** Rejects all requests that are not in the log yet. */
  public void breakOff() {
    isBroken = true;
  }

  /** Whether further requests must be rejected. */
  public boolean isBroken() {
    return isBroken;
  }
}
