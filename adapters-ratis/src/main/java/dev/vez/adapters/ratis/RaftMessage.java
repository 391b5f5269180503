package dev.vez.adapters.ratis;

import dev.vez.domain.message.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/** Requests and responses between the nodes: one byte for the kind, and the protobuf message. */
final class RaftMessage {

  /** The message type. */
  enum Kind {
    VOTE,
    ENTRIES,
    SNAPSHOT,
    ELECTION,
    /** Asks whether a node has opened a group. */
    READINESS,
    RESPONSE,
    /** The response is an exception: its class and its text. */
    FAILURE
  }

  /** In the order of their numbers on the wire. */
  private static final List<Kind> KINDS = List.of(Kind.values());

  private RaftMessage() {}

  static Bytes encode(Kind kind, MessageLite message) {
    byte[] bytes = new byte[1 + message.getSerializedSize()];
    bytes[0] = (byte) KINDS.indexOf(kind);
    try {
      message.writeTo(CodedOutputStream.newInstance(bytes, 1, bytes.length - 1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(bytes);
  }

  static Bytes failure(Throwable cause) {
    String text = (char) KINDS.indexOf(Kind.FAILURE) + cause.getClass().getSimpleName() + ": ";
    return Bytes.wrap((text + cause.getMessage()).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the text of a failure.
   *
   * @throws IllegalArgumentException if the message is not a failure
   */
  static String text(Bytes message) {
    if (kind(message) != Kind.FAILURE) {
      throw new IllegalArgumentException("Expected a failure, but got " + kind(message));
    }
    return new String(
        message.array(), message.offset() + 1, message.size() - 1, StandardCharsets.UTF_8);
  }

  /**
   * Returns the kind of a message.
   *
   * @throws IllegalArgumentException if it is unknown
   */
  static Kind kind(Bytes message) {
    int number = message.size() == 0 ? -1 : message.at(0);
    if (number < 0 || number >= KINDS.size()) {
      throw new IllegalArgumentException("Unknown Raft message kind " + number);
    }
    return KINDS.get(number);
  }

  /**
   * Decodes the protobuf message.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  static <T> T decode(Parser<T> parser, Bytes message) {
    try {
      return parser.parseFrom(message.array(), message.offset() + 1, message.size() - 1);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("Malformed Raft message", e);
    }
  }
}
