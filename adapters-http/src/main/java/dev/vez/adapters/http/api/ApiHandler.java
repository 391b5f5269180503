package dev.vez.adapters.http.api;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.vez.adapters.http.broker.ApiKey;
import dev.vez.adapters.http.broker.Broker;
import dev.vez.adapters.http.broker.LongPollClient;
import dev.vez.adapters.http.broker.RequestReader;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Exposes each unary method of {@code fila.v1} and {@code vez.v1} as {@code POST
 * /api/SERVICE/METHOD}, using protobuf's JSON mapping.
 *
 * <p>These are the unary calls of the <a href="https://connectrpc.com/docs/protocol">Connect
 * protocol</a>, so its client libraries work too.
 */
public final class ApiHandler extends Handler.Abstract {

  private static final String PATH = "/api/";

  private static final String JSON = "application/json";
  private static final String TIMEOUT = "Connect-Timeout-Ms";

  /** The methods by path. */
  private static final Map<String, MethodDescriptor<Message, Message>> METHODS =
      Stream.of(
              FilaServiceGrpc.getServiceDescriptor(),
              FilaAdminGrpc.getServiceDescriptor(),
              VezServiceGrpc.getServiceDescriptor(),
              VezAdminGrpc.getServiceDescriptor(),
              ClusterAdminGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .filter(method -> method.getType() == MethodType.UNARY)
          .map(ApiHandler::ofMessages)
          .collect(
              Collectors.toMap(method -> PATH + method.getFullMethodName(), Function.identity()));

  private final Broker broker;
  private final RequestReader reader;

  public ApiHandler(Broker broker, RequestReader reader) {
    this.broker = broker;
    this.reader = reader;
  }

  @SuppressWarnings("unchecked") // All generated types are messages.
  private static MethodDescriptor<Message, Message> ofMessages(MethodDescriptor<?, ?> method) {
    return (MethodDescriptor<Message, Message>) method;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    String path = Request.getPathInContext(request);
    if (!path.startsWith(PATH)) {
      return false;
    }
    try {
      @Nullable MethodDescriptor<Message, Message> method = METHODS.get(path);
      if (method == null) {
        fail(HttpStatus.NOT_FOUND_404, Status.UNIMPLEMENTED, "unknown method", response);
      } else if (!HttpMethod.POST.is(request.getMethod())) {
        response.getHeaders().put(HttpHeader.ALLOW, HttpMethod.POST.asString());
        fail(HttpStatus.METHOD_NOT_ALLOWED_405, Status.UNKNOWN, "POST required", response);
      } else if (!isJson(request)) {
        fail(
            HttpStatus.UNSUPPORTED_MEDIA_TYPE_415,
            Status.UNKNOWN,
            "Content-Type must be " + JSON + ", with no Content-Encoding",
            response);
      } else {
        call(method, request, response);
      }
    } catch (StatusRuntimeException e) {
      fail(e, response);
    }
    RequestReader.complete(request, callback);
    return true;
  }

  /** Answers a request with the error of a call. */
  public static void fail(StatusRuntimeException failure, Response response) throws IOException {
    ApiError error = ApiError.of(failure);
    write(error.httpStatus(), error.json(), response);
  }

  private static void fail(int httpStatus, Status status, String problem, Response response)
      throws IOException {
    write(
        httpStatus,
        ApiError.of(status.withDescription(problem).asRuntimeException()).json(),
        response);
  }

  private static boolean isJson(Request request) {
    @Nullable String type = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
    @Nullable String encoding = request.getHeaders().get(HttpHeader.CONTENT_ENCODING);
    return type != null
        && type.split(";", 2)[0].strip().equalsIgnoreCase(JSON)
        && (encoding == null || encoding.equals("identity"));
  }

  private void call(MethodDescriptor<Message, Message> method, Request request, Response response)
      throws IOException {
    String apiKey = ApiKey.of(request);
    CallOptions options = options(request);
    broker.authenticate(request, apiKey, String.valueOf(method.getBareMethodName()), options);
    if (!Objects.requireNonNullElse(request.getHttpURI().getQuery(), "").isEmpty()) {
      throw invalid("query parameters are not supported; send all fields in the JSON body");
    }
    Message message = parse(method, reader.readJson(request));
    Channel channel = broker.channel(request, apiKey);
    if (message instanceof ReceiveRequest receive) {
      new LongPollClient(request, reader)
          .receive(
              channel, receive, messages -> write(HttpStatus.OK_200, json(messages), response));
    } else {
      Message answer = ClientCalls.blockingUnaryCall(channel, method, options, message);
      if (method.isSafe()) { // Other answers are small, and must not fail after the call.
        reader.charge(request, answer.getSerializedSize());
      }
      write(HttpStatus.OK_200, json(answer), response);
    }
  }

  private static Message parse(MethodDescriptor<Message, Message> method, String json) {
    Message.Builder message =
        Objects.requireNonNull(
                ((PrototypeMarshaller<Message>) method.getRequestMarshaller())
                    .getMessagePrototype())
            .newBuilderForType();
    try {
      JsonFormat.parser().merge(json.isBlank() ? "{}" : json, message);
    } catch (InvalidProtocolBufferException e) {
      // From the Base64 decoder, whose messages do not say what was expected.
      boolean isBase64 =
          e.getCause() != null && e.getCause().getClass() == IllegalArgumentException.class;
      // Other job queues use a name for either.
      boolean isName =
          String.valueOf(e.getMessage()).endsWith(": name in message vez.v1.NewMessage");
      String field = InvalidField.in(json, message.getDefaultInstanceForType());
      throw invalid(
          (field.isEmpty() ? "" : field + ": ")
              + (isBase64 ? "binary data must be Base64-encoded: " : "")
              + e.getMessage()
              + (isName
                  ? "; use type for the kind of job, or uniqueKey to identify a single job"
                  : ""));
    }
    return message.build();
  }

  private static CallOptions options(Request request) {
    @Nullable String millis = request.getHeaders().get(TIMEOUT);
    if (millis == null) {
      return CallOptions.DEFAULT;
    }
    if (!millis.matches("[0-9]{1,10}")) {
      throw invalid("a number of at most 10 digits is required in the header " + TIMEOUT);
    }
    return CallOptions.DEFAULT.withDeadlineAfter(Long.parseLong(millis), TimeUnit.MILLISECONDS);
  }

  private static RuntimeException invalid(String problem) {
    return Status.INVALID_ARGUMENT.withDescription(problem).asRuntimeException();
  }

  private static String json(Message message) throws InvalidProtocolBufferException {
    return JsonFormat.printer().omittingInsignificantWhitespace().print(message);
  }

  private static void write(int status, String json, Response response) throws IOException {
    response.setStatus(status);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, JSON);
    Content.Sink.write(
        response, true, ByteBuffer.wrap((json + "\n").getBytes(StandardCharsets.UTF_8)));
  }
}
