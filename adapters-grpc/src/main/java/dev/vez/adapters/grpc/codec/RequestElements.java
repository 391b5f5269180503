package dev.vez.adapters.grpc.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Counts the elements of an encoded request before it is parsed: messages, headers, other repeated
 * or nested fields, and unknown fields, which may be passed on to consumers. Each of them becomes
 * an object of 50 to 200 bytes.
 *
 * <p>Also finds fields of {@code vez.v1} that only a newer broker knows. Ignoring one could turn a
 * filtered purge into a complete one, or drop a limit. In a published message, such a field rejects
 * only that message, because others share its stream.
 */
final class RequestElements {

  /**
   * Maximum number of elements in one message. Higher than any valid request needs, so that a
   * request that is slightly too large gets the more specific error.
   */
  private static final int PER_MESSAGE_MAX = 16_384;

  /** Base number of elements allowed in a request, plus one per 8 bytes. */
  private static final int TOTAL_MIN = 16_384;

  private static final int BYTES_PER_ELEMENT = 8;

  private static final String STRICT_PACKAGE = NewMessage.getDescriptor().getFile().getPackage();

  private static final FieldDescriptor PUBLISHED_MESSAGES =
      PublishRequest.getDescriptor().findFieldByNumber(PublishRequest.MESSAGES_FIELD_NUMBER);

  private final CodedInputStream input;
  private final int totalMax;
  private int total;
  private @Nullable String unknownOption;

  private RequestElements(Bytes request, int totalMax) {
    input = CodedInputStream.newInstance(request.array(), request.offset(), request.size());
    this.totalMax = totalMax;
  }

  /**
   * Scans a request.
   *
   * @throws IOException if the request is malformed
   * @throws io.grpc.StatusRuntimeException with RESOURCE_EXHAUSTED if it has too many elements, and
   *     with INVALID_ARGUMENT if it has an unknown field outside of a published message
   */
  static RequestElements of(Bytes request, Descriptor type) throws IOException {
    RequestElements elements =
        new RequestElements(request, TOTAL_MIN + request.size() / BYTES_PER_ELEMENT);
    elements.count(type, /* isInMessage= */ false);
    return elements;
  }

  /**
   * Returns the error for an unknown field in a {@link NewMessage} of a scanned request, or null.
   */
  static @Nullable String unknownOptionIn(Bytes message) {
    RequestElements elements = new RequestElements(message, Integer.MAX_VALUE);
    try {
      elements.count(NewMessage.getDescriptor(), /* isInMessage= */ true);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible); // The request was already scanned.
    }
    return elements.unknownOption;
  }

  /** The number of elements. */
  int total() {
    return total;
  }

  /** Whether a published message has an unknown field. */
  boolean hasUnknownOption() {
    return unknownOption != null;
  }

  private void onUnknownField(Descriptor type, int number, boolean isInMessage) {
    if (number >= MessageContent.FIRST_IGNORABLE_FIELD
        || !type.getFile().getPackage().equals(STRICT_PACKAGE)
        || (isInMessage && hasUnknownOption())) {
      return;
    }
    String error =
        "unknown field %d in %s: the client uses a feature that this broker lacks; upgrade the broker on all nodes"
            .formatted(number, type.getFullName());
    if (!isInMessage) {
      throw Status.INVALID_ARGUMENT.withDescription(error).asRuntimeException();
    }
    unknownOption = error;
  }

  private void count(Descriptor type, boolean isInMessage) throws IOException {
    int elements = 0;
    for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field == null) {
        onUnknownField(type, WireFormat.getTagFieldNumber(tag), isInMessage);
      }
      boolean isMessage = field != null && field.getJavaType() == JavaType.MESSAGE;
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
        throw new InvalidProtocolBufferException("Protobuf groups are not supported");
      }
      // Packed numbers share a tag, and each may have a single byte.
      boolean isPacked =
          field != null
              && field.isPackable()
              && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      int packedBytes = isPacked ? input.readByteBuffer().remaining() : 0;
      if (field == null || isMessage || field.isRepeated()) {
        elements += Math.max(1, packedBytes);
        total += Math.max(1, packedBytes);
        if (elements > PER_MESSAGE_MAX || total > totalMax) {
          throw Status.RESOURCE_EXHAUSTED
              .withDescription("too many messages or headers in one request; split the request")
              .asRuntimeException();
        }
      }
      if (isMessage && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outer = input.pushLimit(input.readRawVarint32());
        count(field.getMessageType(), isInMessage || field.equals(PUBLISHED_MESSAGES));
        input.popLimit(outer);
      } else if (!isPacked && !input.skipField(tag)) {
        return;
      }
    }
  }
}
