package dev.vez.adapters.http;

import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Rejects cross-site requests (CSRF). Browsers name the page's site in the {@code Origin} header of
 * every request that could change state.
 */
final class CsrfHandler extends Handler.Abstract {

  /** Host names that no other site can claim. */
  private static final Pattern OWN_HOST = Pattern.compile("(.+\\.)?localhost|[0-9.]+|\\[.*]");

  private final BooleanSupplier isKeyRequired;

  /**
   * @param isKeyRequired whether the broker requires API keys
   */
  CsrfHandler(BooleanSupplier isKeyRequired) {
    this.isKeyRequired = isKeyRequired;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    @Nullable String origin = request.getHeaders().get(HttpHeader.ORIGIN);
    if (origin == null) {
      return false;
    }
    HttpURI uri = request.getHttpURI();
    String problem;
    if (!origin.endsWith("://" + uri.getAuthority())) {
      problem = "cross-origin requests are not allowed";
    } else if (!isKeyRequired.getAsBoolean()
        && !OWN_HOST.matcher(String.valueOf(uri.getHost())).matches()) {
      // Any site can point its own name at this machine (DNS rebinding).
      problem =
          "this broker does not require API keys, so browsers must address it as localhost "
              + "or by IP address";
    } else {
      return false;
    }
    response.setStatus(HttpStatus.FORBIDDEN_403);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
    Content.Sink.write(
        response,
        true,
        "{\"code\":\"permission_denied\",\"message\":\"" + problem + "\"}\n",
        callback);
    return true;
  }
}
