package dev.vez.adapters.http;

import dev.vez.adapters.http.broker.RequestReader;
import io.grpc.StatusRuntimeException;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** Serves the metrics to Prometheus, in the format that it asks for. */
final class MetricsHandler extends Handler.Abstract {

  /** Host names that nobody can register in the public DNS, and IP addresses. */
  private static final Pattern PRIVATE_HOST =
      Pattern.compile("(?i)[^.]+|.+\\.(localhost|local|internal|svc)\\.?|[0-9.]+|\\[.*]");

  private static final String SCRAPE_TIMEOUT = "X-Prometheus-Scrape-Timeout-Seconds";

  private final ExpositionFormats formats = ExpositionFormats.init();
  private final PrometheusRegistry metrics;
  private final @Nullable String token;
  private final RequestReader reader;

  /**
   * @param token what callers must send; empty to deny all access, null to allow anyone
   * @param reader limits the memory for responses that are not read yet
   */
  MetricsHandler(PrometheusRegistry metrics, @Nullable String token, RequestReader reader) {
    this.metrics = metrics;
    this.token = token;
    this.reader = reader;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    if (!Request.getPathInContext(request).equals("/metrics")) {
      return false;
    }
    if (!isPermitted(request.getHeaders().get(HttpHeader.AUTHORIZATION))) {
      Response.writeError(
          request,
          response,
          callback,
          HttpStatus.UNAUTHORIZED_401,
          "Send the header Authorization: Bearer TOKEN, with the value of http.metrics_token");
      return true;
    }
    if (token == null && mayBeDnsRebinding(request)) {
      Response.writeError(
          request,
          response,
          callback,
          HttpStatus.FORBIDDEN_403,
          "Without http.metrics_token, only Prometheus can read the metrics under a public host"
              + " name. Use localhost or an IP address, or set the token");
      return true;
    }
    String accepted = request.getHeaders().get(HttpHeader.ACCEPT);
    ExpositionFormatWriter format = formats.findWriter(accepted);
    EscapingScheme names = EscapingScheme.fromAcceptHeader(accepted);
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    format.write(page, metrics.scrape(), names);
    try {
      // All scrapers share one memory quota, so they cannot exhaust an API client's quota.
      reader.charge(request, "/metrics", page.size());
    } catch (StatusRuntimeException full) {
      Response.writeError(
          request, response, callback, HttpStatus.TOO_MANY_REQUESTS_429, full.getMessage());
      return true;
    }
    response
        .getHeaders()
        .put(HttpHeader.CONTENT_TYPE, format.getContentType() + names.toHeaderFormat());
    response.write(true, ByteBuffer.wrap(page.toByteArray()), callback);
    return true;
  }

  /**
   * Whether a request could come from a site that has pointed its own name at this machine (DNS
   * rebinding). The page's GET requests have no header {@code Origin}, and it can add the headers
   * of Prometheus. But it cannot remove {@code Connection}, which browsers send and Prometheus does
   * not. With TLS, the browser rejects the certificate.
   */
  private static boolean mayBeDnsRebinding(Request request) {
    HttpFields headers = request.getHeaders();
    boolean isScraper =
        headers.contains(SCRAPE_TIMEOUT) && !headers.contains(HttpHeader.CONNECTION, "keep-alive");
    return !isScraper
        && !request.getConnectionMetaData().isSecure()
        && !PRIVATE_HOST.matcher(Request.getServerName(request)).matches();
  }

  private boolean isPermitted(@Nullable String authorization) {
    // Compares in constant time.
    return token == null
        || (!token.isEmpty()
            && authorization != null
            && MessageDigest.isEqual(bytes("Bearer " + token), bytes(authorization)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
