package dev.vez.engine.cluster.peer;

import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.cluster.peer.proto.PeerReply;
import dev.vez.engine.cluster.peer.proto.PeerRequest;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.peers.PeerWatch;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends requests to other nodes by their node ID, and converts the responses to results. */
public final class PeerClient {

  private final PeerTransport peers;
  private final MemberView members;
  private final String clusterId;
  private final long nodeId;
  private final long timeoutMillis;

  /**
   * @param members addresses of the other nodes
   * @param clusterId ID of this node's cluster
   * @param nodeId ID of this node
   * @param timeoutMillis default time limit for an answer, 1 or greater
   */
  public PeerClient(
      PeerTransport peers, MemberView members, String clusterId, long nodeId, long timeoutMillis) {
    this.peers = peers;
    this.members = members;
    this.clusterId = clusterId;
    this.nodeId = nodeId;
    this.timeoutMillis = timeoutMillis;
  }

  /** The address of a node, or empty if it is unknown. */
  String addressOf(long node) {
    return members.addressOf(node);
  }

  /** ID of this node. */
  public long nodeId() {
    return nodeId;
  }

  /** A request without its kind. */
  public PeerRequest.Builder question() {
    return PeerRequest.newBuilder().setClusterId(clusterId).setFromNodeId(nodeId);
  }

  /**
   * Sends a request to a node.
   *
   * @param reader extracts the value from the answer, or returns null if the answer is of a
   *     different kind
   */
  public <T> CompletionStage<Result<T>> ask(
      long node, PeerRequest.Builder question, Function<PeerReply, @Nullable T> reader) {
    return ask(node, question, timeoutMillis, reader);
  }

  /** Sends a request with its own time limit. */
  public <T> CompletionStage<Result<T>> ask(
      long node,
      PeerRequest.Builder question,
      long limitMillis,
      Function<PeerReply, @Nullable T> reader) {
    String address = addressOf(node);
    return address.isEmpty()
        ? Result.completed(new Rejection.LeaderUnknown())
        : peers
            .ask(address, Lane.ENGINE, PeerCodec.encode(question.build()), limitMillis)
            .thenApply(answer -> result(answer, reader));
  }

  /**
   * Watches the process at an address.
   *
   * @param onGone as in {@link PeerTransport#watch}
   */
  public PeerWatch watch(String address, Runnable onGone) {
    return peers.watch(address, onGone);
  }

  /** Converts a response to a result. */
  public static <T> Result<T> result(PeerResponse answer, Function<PeerReply, @Nullable T> reader) {
    return switch (answer) {
      case PeerResponse.Answered(var bytes) -> {
        try {
          yield decode(PeerCodec.answer(bytes), reader);
        } catch (IllegalArgumentException e) {
          // A newer node may also have sent a value that this version does not know.
          yield unknown("the leader's answer could not be decoded");
        }
      }
      case PeerResponse.NotTaken _, PeerResponse.Incompatible _ ->
          Result.rejected(new Rejection.LeaderUnknown());
      case PeerResponse.Unknown(var why) -> unknown("the other node did not answer: " + why);
    };
  }

  private static <T> Result<T> decode(PeerReply answer, Function<PeerReply, @Nullable T> reader) {
    if (answer.hasRejected()) {
      return Result.rejected(RejectionCodec.decode(answer.getRejected()));
    }
    T value = reader.apply(answer);
    return value == null ? unknown("the leader sent an unexpected answer") : Result.accepted(value);
  }

  private static <T> Result<T> unknown(String why) {
    return Result.rejected(new Rejection.OutcomeUnknown(why));
  }
}
