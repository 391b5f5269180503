package dev.vez.engine.cluster.routing;

import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.RejectionCodec;
import dev.vez.engine.cluster.peer.proto.Empty;
import dev.vez.engine.cluster.peer.proto.PeerReply;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** Converts results to replies for other nodes. */
public final class PeerReplies {

  private PeerReplies() {}

  /** Creates a reply without a value, or with a rejection. */
  public static CompletionStage<PeerReply> done(CompletionStage<Result<Done>> result) {
    return reply(result, (reply, _) -> reply.setDone(Empty.getDefaultInstance()));
  }

  /**
   * Creates a reply with a value or a rejection.
   *
   * @param writer writes the value to the reply
   */
  static <T> CompletionStage<PeerReply> reply(
      CompletionStage<Result<T>> result, BiConsumer<PeerReply.Builder, T> writer) {
    return result.thenApply(
        each -> {
          PeerReply.Builder reply = PeerReply.newBuilder();
          switch (each) {
            case Result.Accepted<T>(var value) -> writer.accept(reply, value);
            case Result.Rejected<T>(var reason) -> reply.setRejected(RejectionCodec.encode(reason));
          }
          return reply.build();
        });
  }

  /** Creates a reply with the state of this node in a group. */
  public static CompletionStage<PeerReply> state(RaftAdminClient group) {
    return group
        .stateHere()
        .thenApply(
            state -> PeerReply.newBuilder().setNodeState(PeerCodec.nodeState(state)).build());
  }
}
