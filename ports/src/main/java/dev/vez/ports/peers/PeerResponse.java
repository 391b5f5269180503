package dev.vez.ports.peers;

import dev.vez.domain.message.Bytes;

/** Outcome of a request to a peer. */
public sealed interface PeerResponse {

  /** The peer has responded. */
  record Answered(Bytes answer) implements PeerResponse {}

  /**
   * The peer did not receive or accept the request. Nothing was done.
   *
   * @param why for the log
   */
  record NotTaken(String why) implements PeerResponse {}

  /**
   * The peer runs an incompatible version, so the request was not sent.
   *
   * @param why for the operator; names both versions
   */
  record Incompatible(String why) implements PeerResponse {}

  /**
   * The outcome is unknown: the peer may have handled the request.
   *
   * @param why for the user
   */
  record Unknown(String why) implements PeerResponse {}
}
