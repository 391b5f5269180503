package dev.vez.adapters.http.sqs;

import com.google.gson.JsonObject;
import dev.vez.adapters.http.broker.Broker;
import dev.vez.adapters.http.broker.LongPollClient;
import dev.vez.adapters.http.broker.RequestReader;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.SortedMap;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests from Amazon SQS clients. Clients may use any path, so this handler accepts every
 * POST request with an SQS media type.
 *
 * <p>The API key is the session token of the client's AWS credentials. Signatures are not checked.
 */
public final class SqsHandler extends Handler.Abstract {

  private static final String OPERATION = "X-Amz-Target";
  private static final String API_KEY = "X-Amz-Security-Token";
  private static final String FORM = "application/x-www-form-urlencoded";

  /** Account number in the URLs of queues. */
  private static final String ACCOUNT = "/000000000000/";

  private final Broker broker;
  private final RequestReader reader;
  private final MoveTasks moveTasks = new MoveTasks();
  private final QueueAttributeCache recent = new QueueAttributeCache(System::nanoTime);

  public SqsHandler(Broker broker, RequestReader reader) {
    this.broker = broker;
    this.reader = reader;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    String mediaType = String.valueOf(request.getHeaders().get(HttpHeader.CONTENT_TYPE));
    boolean isForm = mediaType.startsWith(FORM);
    if (!HttpMethod.POST.is(request.getMethod())
        || !(isForm || mediaType.startsWith(SqsProtocol.Json.MEDIA_TYPE))) {
      return false;
    }
    SqsProtocol protocol = isForm ? new QueryProtocol("") : new SqsProtocol.Json();
    try {
      broker.authenticate(request, apiKey(request), "SqsRequest", CallOptions.DEFAULT);
      String operation;
      SqsRequest parameters;
      if (isForm) {
        SortedMap<String, String> fields = QueryProtocol.fields(reader.read(request));
        operation = fields.getOrDefault("Action", "");
        protocol = new QueryProtocol(operation);
        parameters = QueryProtocol.parameters(fields, Request.getPathInContext(request));
      } else {
        operation = String.valueOf(request.getHeaders().get(OPERATION)).replaceFirst(".*\\.", "");
        parameters = SqsRequest.parse(reader.readJson(request));
      }
      run(operation, protocol, parameters, request, response);
    } catch (StatusRuntimeException failure) {
      write(SqsError.of(failure), protocol, response);
    } catch (SqsError error) {
      write(error, protocol, response);
    }
    RequestReader.complete(request, callback);
    return true;
  }

  private void run(
      String operation,
      SqsProtocol protocol,
      SqsRequest parameters,
      Request request,
      Response response)
      throws IOException {
    Channel channel = broker.channel(request, apiKey(request));
    MessageOperations messages =
        new MessageOperations(
            channel, name -> recent.get(apiKey(request), name, () -> SqsQueue.read(channel, name)));
    QueueOperations queues = new QueueOperations(channel, baseUrl(request));
    @Nullable JsonObject result =
        switch (operation) {
          case "ReceiveMessage" -> {
            messages.receive(
                parameters,
                new LongPollClient(request, reader),
                received -> write(HttpStatus.OK_200, protocol.write(received), protocol, response));
            yield null;
          }
          case "SendMessage" -> messages.send(parameters);
          case "SendMessageBatch" -> messages.sendBatch(parameters);
          case "DeleteMessage" -> messages.delete(parameters);
          case "DeleteMessageBatch" -> messages.deleteBatch(parameters);
          case "ChangeMessageVisibility" -> messages.changeVisibility(parameters);
          case "ChangeMessageVisibilityBatch" -> messages.changeVisibilityBatch(parameters);
          case "CreateQueue" -> queues.create(parameters);
          case "GetQueueUrl" -> queues.url(parameters);
          case "ListQueues" -> queues.list(parameters);
          case "DeleteQueue" -> queues.delete(parameters);
          case "PurgeQueue" -> queues.purge(parameters);
          case "GetQueueAttributes" -> queues.attributes(parameters);
          case "SetQueueAttributes" -> queues.setAttributes(parameters);
          case "ListDeadLetterSourceQueues" -> queues.deadLetterSources(parameters);
          case "TagQueue" -> queues.tag(parameters);
          case "UntagQueue" -> queues.untag(parameters);
          case "ListQueueTags" -> queues.tags(parameters);
          case "StartMessageMoveTask" -> moveTasks.start(channel, parameters);
          case "ListMessageMoveTasks" -> moveTasks.list(channel, parameters);
          default -> throw SqsError.unsupported("the operation " + operation);
        };
    if (operation.equals("SetQueueAttributes") || operation.equals("DeleteQueue")) {
      recent.clear();
    }
    if (result != null) {
      write(HttpStatus.OK_200, protocol.write(result), protocol, response);
    }
  }

  private static String apiKey(Request request) {
    return Objects.requireNonNullElse(request.getHeaders().get(API_KEY), "");
  }

  /** Returns the URL of all queues, with the address that the client uses. */
  private static String baseUrl(Request request) {
    HttpURI uri = request.getHttpURI();
    @Nullable String scheme = request.getHeaders().get(HttpHeader.X_FORWARDED_PROTO);
    return (scheme == null ? uri.getScheme() : scheme) + "://" + uri.getAuthority() + ACCOUNT;
  }

  private static void write(SqsError error, SqsProtocol protocol, Response response)
      throws IOException {
    write(error.httpStatus(), protocol.write(error, response.getHeaders()), protocol, response);
  }

  private static void write(int status, String body, SqsProtocol protocol, Response response)
      throws IOException {
    response.setStatus(status);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, protocol.mediaType());
    response.getHeaders().put("x-amzn-RequestId", "0");
    Content.Sink.write(response, true, ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)));
  }
}
