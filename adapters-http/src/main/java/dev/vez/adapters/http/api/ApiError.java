package dev.vez.adapters.http.api;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A failed call, as in the Connect protocol.
 *
 * @param httpStatus status of the response
 * @param json body of the response
 */
record ApiError(int httpStatus, String json) {

  private static final JsonFormat.Printer DETAILS =
      JsonFormat.printer()
          .usingTypeRegistry(
              TypeRegistry.newBuilder()
                  .add(ErrorInfo.getDescriptor())
                  .add(BadRequest.getDescriptor())
                  .add(RetryInfo.getDescriptor())
                  .build());

  static ApiError of(StatusRuntimeException failure) {
    Status.Code code = failure.getStatus().getCode();
    JsonObject error = new JsonObject();
    error.addProperty(
        "code", code == Status.Code.CANCELLED ? "canceled" : code.name().toLowerCase(Locale.ROOT));
    @Nullable String message = failure.getStatus().getDescription();
    if (message != null) {
      error.addProperty("message", message);
    }
    com.google.rpc.@Nullable Status status =
        StatusProto.fromStatusAndTrailers(failure.getStatus(), failure.getTrailers());
    if (status != null && status.getDetailsCount() > 0) {
      JsonArray details = new JsonArray();
      status.getDetailsList().forEach(detail -> details.add(json(detail)));
      error.add("details", details);
    }
    return new ApiError(httpStatus(code), error.toString());
  }

  private static JsonObject json(Any detail) {
    JsonObject json = new JsonObject();
    json.addProperty("type", detail.getTypeUrl().substring(detail.getTypeUrl().indexOf('/') + 1));
    json.addProperty(
        "value",
        Base64.getEncoder().withoutPadding().encodeToString(detail.getValue().toByteArray()));
    try {
      JsonObject readable = JsonParser.parseString(DETAILS.print(detail)).getAsJsonObject();
      readable.remove("@type");
      json.add("debug", readable);
    } catch (InvalidProtocolBufferException unknown) {
      // Human readers already have the error message.
    }
    return json;
  }

  private static int httpStatus(Status.Code code) {
    return switch (code) {
      case OK -> 200;
      case CANCELLED -> 499;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case DEADLINE_EXCEEDED -> 504;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case PERMISSION_DENIED -> 403;
      case UNAUTHENTICATED -> 401;
      case RESOURCE_EXHAUSTED -> 429;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
    };
  }
}
