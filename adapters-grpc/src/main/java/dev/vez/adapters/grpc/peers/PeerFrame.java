package dev.vez.adapters.grpc.peers;

import dev.vez.adapters.grpc.codec.Encoded;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerTransport.Lane;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A request between nodes, or the response to one. On the wire: the number in 8 bytes, the kind in
 * one, and the content.
 *
 * @param number unique among the requests of a stream; a response carries its request's number
 */
record PeerFrame(long number, Kind kind, Bytes content) {

  /** The frame type. */
  enum Kind {
    REQUEST,
    RESPONSE,
    /** The request was invalid, and nothing was done. */
    REJECTED,
    /** The outcome is unknown. */
    FAILED
  }

  /** In the order of their numbers on the wire. */
  private static final List<Kind> KINDS = List.of(Kind.values());

  /** Name of the gRPC service, which has a method for each lane. */
  static final String SERVICE = "vez.internal.v1.Peers";

  private static final int HEADER_BYTES = Long.BYTES + 1;

  private static final MethodDescriptor.Marshaller<PeerFrame> MARSHALLER =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(PeerFrame frame) {
          return new FrameStream(frame);
        }

        @Override
        public PeerFrame parse(InputStream stream) {
          ByteBuffer bytes = ByteBuffer.wrap(Encoded.MARSHALLER.parse(stream).array());
          return new PeerFrame(
              bytes.getLong(),
              KINDS.get(bytes.get()),
              Bytes.wrap(bytes.array(), HEADER_BYTES, bytes.remaining()));
        }
      };

  /** Returns the method for the requests of a lane. */
  static MethodDescriptor<PeerFrame, PeerFrame> method(Lane lane) {
    return MethodDescriptor.<PeerFrame, PeerFrame>newBuilder()
        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, lane.name()))
        .setRequestMarshaller(MARSHALLER)
        .setResponseMarshaller(MARSHALLER)
        .build();
  }

  /** Writes a frame without copying its content first. */
  private static final class FrameStream extends InputStream implements Drainable, KnownLength {

    private final PeerFrame frame;

    FrameStream(PeerFrame frame) {
      this.frame = frame;
    }

    @Override
    public int available() {
      return HEADER_BYTES + frame.content.size();
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      byte[] header = new byte[HEADER_BYTES];
      ByteBuffer.wrap(header).putLong(frame.number).put((byte) KINDS.indexOf(frame.kind));
      target.write(header);
      target.write(frame.content.array(), frame.content.offset(), frame.content.size());
      return available();
    }

    @Override
    public int read() {
      throw new UnsupportedOperationException("gRPC must drain this stream, not read it");
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      return read();
    }
  }
}
