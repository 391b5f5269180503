package dev.vez.engine.cluster.peer;

import dev.vez.engine.cluster.peer.proto.RejectionResponse;
import dev.vez.ports.result.Rejection;

/** Encodes rejections for responses between nodes. */
public final class RejectionCodec {

  private RejectionCodec() {}

  public static RejectionResponse encode(Rejection rejection) {
    RejectionResponse.Builder encoded = RejectionResponse.newBuilder();
    return switch (rejection) {
      case Rejection.LeaderAt(var address) -> encoded.setNotLeader(address).build();
      // This node can serve again soon, or another one leads.
      case Rejection.NotLeader _, Rejection.Draining() -> encoded.setNotLeader("").build();
      case Rejection.OutcomeUnknown(var why) -> encoded.setOutcomeUnknown(why).build();
      case Rejection.InvalidArgument(var field, var problem) -> invalid(field, problem);
      default -> invalid("request", rejection.toString());
    };
  }

  private static RejectionResponse invalid(String field, String problem) {
    return RejectionResponse.newBuilder()
        .setInvalidArgument(
            RejectionResponse.InvalidArgument.newBuilder().setField(field).setProblem(problem))
        .build();
  }

  static Rejection decode(RejectionResponse answer) {
    return switch (answer.getKindCase()) {
      case NOT_LEADER -> Rejection.NotLeader.of(answer.getNotLeader());
      case OUTCOME_UNKNOWN -> new Rejection.OutcomeUnknown(answer.getOutcomeUnknown());
      case INVALID_ARGUMENT ->
          new Rejection.InvalidArgument(
              answer.getInvalidArgument().getField(), answer.getInvalidArgument().getProblem());
      case KIND_NOT_SET ->
          new Rejection.OutcomeUnknown(
              "the other node sent an answer that this version does not support");
    };
  }
}
