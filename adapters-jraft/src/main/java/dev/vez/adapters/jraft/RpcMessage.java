package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.vez.domain.message.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Encodes the requests and responses of Raft: one byte for the type, followed by the protobuf
 * message. JRaft's administrative requests are left out, because they would let any sender change
 * the membership.
 */
final class RpcMessage {

  /** In the order of their numbers on the wire. */
  private static final List<Message> TYPES =
      List.of(
          ErrorResponse.getDefaultInstance(),
          PingRequest.getDefaultInstance(),
          AppendEntriesRequest.getDefaultInstance(),
          AppendEntriesResponse.getDefaultInstance(),
          RequestVoteRequest.getDefaultInstance(),
          RequestVoteResponse.getDefaultInstance(),
          TimeoutNowRequest.getDefaultInstance(),
          TimeoutNowResponse.getDefaultInstance(),
          InstallSnapshotRequest.getDefaultInstance(),
          InstallSnapshotResponse.getDefaultInstance(),
          GetFileRequest.getDefaultInstance(),
          GetFileResponse.getDefaultInstance());

  private RpcMessage() {}

  static Bytes encode(Message message) {
    byte[] bytes = new byte[1 + message.getSerializedSize()];
    bytes[0] = typeOf(message);
    try {
      message.writeTo(CodedOutputStream.newInstance(bytes, 1, bytes.length - 1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(bytes);
  }

  private static byte typeOf(Message message) {
    for (byte type = 0; type < TYPES.size(); type++) {
      if (TYPES.get(type).getClass() == message.getClass()) {
        return type;
      }
    }
    throw new IllegalArgumentException("Not a Raft message: " + message);
  }

  /**
   * Decodes a message.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  static Message decode(Bytes bytes) {
    int type = bytes.size() == 0 ? -1 : bytes.at(0);
    if (type < 0 || type >= TYPES.size()) {
      throw new IllegalArgumentException("Unknown Raft message type " + type);
    }
    try {
      return TYPES
          .get(type)
          .getParserForType()
          .parseFrom(bytes.array(), bytes.offset() + 1, bytes.size() - 1);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("Malformed Raft message", e);
    }
  }

  /**
   * Distinguishes heartbeats from probes the way JRaft does: a probe has a data field, which may be
   * empty.
   */
  static boolean isHeartbeat(AppendEntriesRequest request) {
    return request.getEntriesCount() == 0 && !request.hasData();
  }
}
