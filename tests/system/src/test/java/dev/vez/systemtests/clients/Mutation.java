package dev.vez.systemtests.clients;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.SettleFailure;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Gives one field of a message a zero, negative, huge or unknown value, or removes it. */
record Mutation(String name, Consumer<Message.Builder> change) {

  /** A failure after which clients try again. Mutations of a failure's fields start from it. */
  static final Failure TRANSIENT =
      Failure.newBuilder()
          .setCode(Status.Code.RESOURCE_EXHAUSTED.value())
          .setReason("LIMIT_REACHED")
          .setRetryable(true)
          .setMessage("a limit is reached")
          .build();

  private static final String HUGE = "x".repeat(70_000);

  Message apply(Message message) {
    Message.Builder builder = message.toBuilder();
    change.accept(builder);
    return builder.build();
  }

  /** Returns the mutations of all fields of a type, including nested ones. */
  static List<Mutation> allOf(Descriptor type) {
    List<Mutation> all = new ArrayList<>();
    for (FieldDescriptor field : type.getFields()) {
      String name = field.getName();
      all.add(new Mutation(name + " missing", message -> message.clearField(field)));
      if (field.isMapField()) {
        continue;
      }
      if (field.isRepeated()) {
        all.add(
            new Mutation(
                name + " doubled",
                message ->
                    elements(message, field)
                        .forEach(each -> message.addRepeatedField(field, each))));
      }
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        allOf(field.getMessageType()).forEach(inner -> all.add(inner.within(field)));
      }
      for (Object value : valuesOf(field)) {
        String text =
            value instanceof String || value instanceof ByteString ? "huge" : value.toString();
        all.add(new Mutation(name + " = " + text, message -> set(message, field, value)));
      }
    }
    return all;
  }

  /** A missing number is zero. In unsigned fields, -1 is the greatest value. */
  private static List<?> valuesOf(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> List.of(1, -1, Integer.MAX_VALUE);
      case LONG -> List.of(1L, -1L, Long.MAX_VALUE);
      case FLOAT -> List.of(-1f, Float.NaN);
      case DOUBLE -> List.of(-1d, Double.NaN);
      case BOOLEAN -> List.of(true);
      case STRING -> List.of(HUGE);
      case BYTE_STRING -> List.of(ByteString.copyFromUtf8("\"" + HUGE + "\""));
      case ENUM ->
          Stream.of(0, 99).map(field.getEnumType()::findValueByNumberCreatingIfUnknown).toList();
      case MESSAGE -> List.of();
    };
  }

  private static List<?> elements(Message.Builder message, FieldDescriptor field) {
    return List.copyOf((List<?>) message.getField(field));
  }

  private static void set(Message.Builder message, FieldDescriptor field, Object value) {
    message.setField(
        field,
        field.isRepeated() ? elements(message, field).stream().map(_ -> value).toList() : value);
  }

  /** Returns this mutation for the messages in a field of their parent. */
  private Mutation within(FieldDescriptor field) {
    return new Mutation(
        field.getName() + "." + name,
        parent -> {
          if (parent instanceof SettleResponse.Builder settled && field.isRepeated()) {
            failAll(settled);
          }
          if (field.isRepeated()) {
            parent.setField(
                field,
                elements(parent, field).stream().map(each -> apply((Message) each)).toList());
          } else {
            boolean isNewFailure =
                field.getMessageType().equals(Failure.getDescriptor()) && !parent.hasField(field);
            parent.setField(
                field, apply(isNewFailure ? TRANSIENT : (Message) parent.getField(field)));
          }
        });
  }

  /** Lets each settlement fail in a way that makes clients repeat it. */
  static void failAll(SettleResponse.Builder settled) {
    settled.clearFailures();
    for (int i = 0; i < settled.getResultsCount(); i++) {
      settled.setResults(i, SettleStatus.SETTLE_STATUS_FAILED);
      settled.addFailures(SettleFailure.newBuilder().setIndex(i).setFailure(TRANSIENT));
    }
  }
}
