package dev.vez.adapters.grpc.codec;

import com.google.protobuf.MessageLite;
import dev.vez.domain.message.Bytes;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Messages that are relayed verbatim, without parsing. */
public final class Encoded {

  /** Passes on encoded messages. */
  public static final MethodDescriptor.Marshaller<Bytes> MARSHALLER =
      new MethodDescriptor.Marshaller<>() {

        @Override
        public InputStream stream(Bytes message) {
          return new ByteArrayInputStream(message.array(), message.offset(), message.size());
        }

        @Override
        public Bytes parse(InputStream stream) {
          try {
            return Bytes.wrap(ParsedRequest.bytesOf(stream));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private Encoded() {}

  /**
   * Returns a marshaller for responses that a server encodes itself, or gets from another node as
   * {@link Bytes}.
   */
  public static <A> MethodDescriptor.Marshaller<A> orElse(MethodDescriptor.Marshaller<A> typed) {
    return new MethodDescriptor.Marshaller<>() {

      @Override
      public InputStream stream(A message) {
        return (Object) message instanceof Bytes encoded
            ? MARSHALLER.stream(encoded)
            : typed.stream(message);
      }

      @Override
      public A parse(InputStream stream) {
        return typed.parse(stream);
      }
    };
  }

  /** Returns the size of a response on the wire; 0 if it is not known. */
  public static long sizeOf(Object response) {
    return switch (response) {
      case MessageLite message -> message.getSerializedSize();
      case Bytes encoded -> encoded.size();
      default -> 0;
    };
  }
}
