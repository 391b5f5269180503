package dev.vez.adapters.grpc.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.RemoveNodeRequest;
import dev.vez.protos.vez.v1.Settings;
import io.grpc.Status;
import java.io.IOException;
import java.util.Set;

/**
 * Counts the elements of an encoded request before it is parsed: messages, headers, other repeated
 * or nested fields, and unknown fields, which may be passed on to consumers. Each of them becomes
 * an object of 50 to 200 bytes.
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

  /**
   * Messages of these files must not have unknown fields. Ignoring one could turn a filtered purge
   * into a complete one, or drop a limit.
   */
  private static final Set<FileDescriptor> STRICT_FILES =
      Set.of(
          PurgeMessagesRequest.getDescriptor().getFile(),
          RemoveNodeRequest.getDescriptor().getFile(),
          Settings.getDescriptor().getFile());

  private final CodedInputStream input;
  private final int totalMax;
  private int total;

  private RequestElements(byte[] request) {
    input = CodedInputStream.newInstance(request);
    totalMax = TOTAL_MIN + request.length / BYTES_PER_ELEMENT;
  }

  /**
   * Returns the number of elements in a request.
   *
   * @throws IOException if the request is malformed
   * @throws io.grpc.StatusRuntimeException with RESOURCE_EXHAUSTED if it has too many elements, and
   *     with INVALID_ARGUMENT if an administrative request has an unknown field
   */
  static int count(byte[] request, Descriptor type) throws IOException {
    RequestElements elements = new RequestElements(request);
    elements.count(type);
    return elements.total;
  }

  private void count(Descriptor type) throws IOException {
    int elements = 0;
    for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field == null && STRICT_FILES.contains(type.getFile())) {
        throw Status.INVALID_ARGUMENT
            .withDescription(
                "unknown field %d in %s; upgrade the broker, or use a client of the same version"
                    .formatted(WireFormat.getTagFieldNumber(tag), type.getFullName()))
            .asRuntimeException();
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
        count(field.getMessageType());
        input.popLimit(outer);
      } else if (!isPacked && !input.skipField(tag)) {
        return;
      }
    }
  }
}
