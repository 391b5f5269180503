package dev.vez.adapters.grpc.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.delivery.MessageSize;
import dev.vez.ports.result.Rejection.InvalidArgument;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;

/**
 * A request, or the reason why it could not be parsed. If parsing failed in the transport, the
 * client would get UNKNOWN and the server would log an exception each time, so any client could
 * flood the log.
 *
 * @param <Q> type of the request
 */
public sealed interface ParsedRequest<Q> {

  /**
   * A request that was parsed. Its content is not validated yet.
   *
   * @param encoded the request as it arrived. The byte strings of {@code request} share its array
   * @param size approximate memory that the request needs until it is answered, in bytes
   * @param hasUnknownOption whether a published message has a field that only newer brokers know
   */
  record Understood<Q>(Q request, Bytes encoded, long size, boolean hasUnknownOption)
      implements ParsedRequest<Q> {}

  /** A request that could not be parsed, or that is too large after decompression. */
  record NotUnderstood<Q>(CallFailure failure) implements ParsedRequest<Q> {}

  /**
   * Parses requests without copying their payloads: all byte strings of a request share one array.
   *
   * <p>Parsed requests may take a hundred times as much memory as their bytes, because an empty
   * element has two bytes on the wire. {@link RequestElements} rejects such requests first, and
   * unknown fields are discarded.
   *
   * @param type the default instance of the request type
   */
  record Marshaller<Q>(Message type, Parser<Q> parser)
      implements MethodDescriptor.Marshaller<ParsedRequest<Q>> {

    /** Memory for a request and its result, without their elements. */
    private static final long REQUEST_BYTES = 640;

    /** Creates a marshaller for the requests of a method. */
    @SuppressWarnings("unchecked") // The parser of a message type creates messages of that type.
    public static <Q> Marshaller<Q> of(MethodDescriptor<Q, ?> method) {
      if (method.getRequestMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<Q> generated
          && generated.getMessagePrototype() instanceof Message type) {
        return new Marshaller<>(
            type, (Parser<Q>) DiscardUnknownFieldsParser.wrap(type.getParserForType()));
      }
      throw new IllegalArgumentException("The method does not use generated message types");
    }

    @Override
    public ParsedRequest<Q> parse(InputStream stream) {
      try {
        byte[] bytes = bytesOf(stream);
        Bytes encoded = Bytes.wrap(bytes);
        RequestElements elements = RequestElements.of(encoded, type.getDescriptorForType());
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        input.enableAliasing(true);
        Q request = parser.parseFrom(input);
        input.checkLastTagWas(0);
        return new Understood<>(
            request,
            encoded,
            REQUEST_BYTES + bytes.length + (long) elements.total() * 2 * MessageSize.OBJECT_BYTES,
            elements.hasUnknownOption());
      } catch (StatusRuntimeException e) {
        return new NotUnderstood<>(
            switch (e.getStatus().getCode()) {
              case RESOURCE_EXHAUSTED -> CallFailure.tooLarge(e.getStatus());
              case INVALID_ARGUMENT ->
                  RejectionStatus.of(
                      new InvalidArgument(
                          "request", String.valueOf(e.getStatus().getDescription())));
              default -> malformed();
            });
      } catch (IOException | RuntimeException e) {
        return new NotUnderstood<>(malformed());
      }
    }

    @Override
    public InputStream stream(ParsedRequest<Q> value) {
      throw new UnsupportedOperationException("Servers send no requests");
    }

    private static CallFailure malformed() {
      return RejectionStatus.of(
          new InvalidArgument("request", "cannot be parsed as this method's request type"));
    }
  }

  /** {@link InputStream#readAllBytes} would allocate 16 KiB for each request, however small. */
  static byte[] bytesOf(InputStream stream) throws IOException {
    if (!(stream instanceof KnownLength)) { // The request is compressed.
      return stream.readAllBytes();
    }
    byte[] bytes = new byte[stream.available()];
    int _ = stream.readNBytes(bytes, 0, bytes.length);
    return bytes;
  }
}
