package dev.vez.client.internal.connection;

import io.grpc.Metadata;

/** The headers with which the broker opens a stream. */
public final class ResponseHeaders {

  /** Response header with the maximum size of a message in bytes. */
  public static final Metadata.Key<String> MESSAGE_BYTES_MAX =
      Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER);

  /** Response header of a broker with Raft groups, which sends it before it has found a leader. */
  public static final Metadata.Key<String> GROUPS =
      Metadata.Key.of("vez-groups", Metadata.ASCII_STRING_MARSHALLER);

  private static final int DEFAULT_MESSAGE_BYTES = 4 << 20;

  private ResponseHeaders() {}

  /** Returns the broker's size limit, or its default if the header is invalid. */
  public static int messageBytesMax(Metadata headers) {
    String stated = headers.get(MESSAGE_BYTES_MAX);
    return stated != null && stated.matches("[1-9]\\d{3,8}")
        ? Integer.parseInt(stated)
        : DEFAULT_MESSAGE_BYTES;
  }
}
