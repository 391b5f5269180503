package dev.vez.adapters.http;

import dev.vez.adapters.http.broker.Broker;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Serves {@code /health}, which reports whether this node can serve calls, like the gRPC health
 * service, and {@code /ready}, which also requires that the node has caught up since its start. The
 * status is 200 or 503. Needs no API key.
 */
final class HealthHandler extends Handler.Abstract {

  private final Broker broker;
  private final BooleanSupplier hasCaughtUp;

  HealthHandler(Broker broker, BooleanSupplier hasCaughtUp) {
    this.broker = broker;
    this.hasCaughtUp = hasCaughtUp;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    String path = Request.getPathInContext(request);
    if (!path.equals("/health") && !path.equals("/ready")) {
      return false;
    }
    ServingStatus status =
        path.equals("/health") || hasCaughtUp.getAsBoolean()
            ? status(request)
            : ServingStatus.NOT_SERVING;
    response.setStatus(
        status == ServingStatus.SERVING ? HttpStatus.OK_200 : HttpStatus.SERVICE_UNAVAILABLE_503);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
    Content.Sink.write(response, true, "{\"status\":\"" + status + "\"}\n", callback);
    return true;
  }

  private ServingStatus status(Request request) {
    try {
      return HealthGrpc.newBlockingStub(broker.channel(request, ""))
          .check(HealthCheckRequest.getDefaultInstance())
          .getStatus();
    } catch (StatusRuntimeException stopped) {
      return ServingStatus.NOT_SERVING;
    }
  }
}
