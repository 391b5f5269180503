package dev.vez.adapters.http;

import dev.vez.adapters.http.api.ApiHandler;
import dev.vez.adapters.http.broker.ApiKey;
import dev.vez.adapters.http.broker.Broker;
import dev.vez.adapters.http.broker.ConsoleSession;
import dev.vez.adapters.http.broker.RequestReader;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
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
 * Serves the files of the web console, which calls the JSON API. {@code POST /login} starts a
 * {@link ConsoleSession} with the API key of the request, and {@code POST /logout} deletes its
 * cookie.
 */
final class ConsoleHandler extends Handler.Abstract {

  private static final String INDEX = "index.html";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  private final Broker broker;
  private final boolean hasActions;

  /**
   * @param hasActions whether the console can make changes
   */
  ConsoleHandler(Broker broker, boolean hasActions) {
    this.broker = broker;
    this.hasActions = hasActions;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    String path = Request.getPathInContext(request);
    if (path.equals("/login") && HttpMethod.POST.is(request.getMethod())) {
      logIn(request, response);
      RequestReader.complete(request, callback);
      return true;
    }
    if (path.equals("/logout") && HttpMethod.POST.is(request.getMethod())) {
      Response.addCookie(response, ApiKey.cookie(request, ""));
      response.setStatus(HttpStatus.NO_CONTENT_204);
      RequestReader.complete(request, callback);
      return true;
    }
    String name = path.equals("/") ? INDEX : path.substring(1);
    byte @Nullable [] content = HttpMethod.GET.is(request.getMethod()) ? read(name) : null;
    if (content == null) {
      return false;
    }
    response
        .getHeaders()
        .put(HttpHeader.CONTENT_TYPE, TYPES.get(name.substring(name.indexOf('.') + 1)));
    response.write(true, ByteBuffer.wrap(content), callback);
    return true;
  }

  private void logIn(Request request, Response response) throws IOException {
    String apiKey = ApiKey.inHeader(request);
    try {
      broker.authenticate(request, apiKey, "ConsoleLogin", CallOptions.DEFAULT);
    } catch (StatusRuntimeException rejected) {
      ApiHandler.fail(rejected, response);
      return;
    }
    ConsoleSession session = ConsoleSession.start(apiKey, Instant.now());
    Response.addCookie(response, ApiKey.cookie(request, session.cookie()));
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
    Content.Sink.write(
        response,
        true,
        StandardCharsets.UTF_8.encode("{\"secret\":\"" + session.secret() + "\"}\n"));
  }

  private byte @Nullable [] read(String name) throws IOException {
    if (!name.matches("[a-z]+\\.(html|css|js|svg)")) {
      return null;
    }
    try (InputStream file = ConsoleHandler.class.getResourceAsStream("console/" + name)) {
      if (file == null) {
        return null;
      }
      byte[] content = file.readAllBytes();
      return name.equals(INDEX)
          ? new String(content, StandardCharsets.UTF_8)
              .replace("data-actions=\"\"", "data-actions=\"" + hasActions + '"')
              .getBytes(StandardCharsets.UTF_8)
          : content;
    }
  }
}
