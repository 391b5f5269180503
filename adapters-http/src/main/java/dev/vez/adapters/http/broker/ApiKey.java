package dev.vez.adapters.http.broker;

import java.time.Instant;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * The API key of a request. Programs send it in the header {@code Authorization}, and the web
 * console as a {@link ConsoleSession}.
 */
public final class ApiKey {

  private static final String BEARER = "Bearer ";
  private static final String SECRET = "Vez-Session";

  private ApiKey() {}

  /** Returns the API key, or an empty string if the request has none. */
  public static String of(Request request) {
    return request.getHeaders().contains(HttpHeader.AUTHORIZATION)
        ? inHeader(request)
        : inSession(request);
  }

  /** Returns the API key in the header {@code Authorization}, or an empty string. */
  public static String inHeader(Request request) {
    @Nullable String value = request.getHeaders().get(HttpHeader.AUTHORIZATION);
    return value != null && value.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? value.substring(BEARER.length()).strip()
        : "";
  }

  private static String inSession(Request request) {
    @Nullable String secret = request.getHeaders().get(SECRET);
    if (secret == null) {
      return "";
    }
    return Request.getCookies(request).stream()
        .filter(cookie -> cookie.getName().equals(cookieName(request)))
        .map(cookie -> new ConsoleSession(cookie.getValue(), secret).apiKey(Instant.now()))
        .filter(key -> !key.isEmpty())
        .findFirst()
        .orElse("");
  }

  /**
   * Returns the cookie of a session for the response to a request.
   *
   * @param value {@link ConsoleSession#cookie}; empty to delete the cookie
   */
  public static HttpCookie cookie(Request request, String value) {
    return HttpCookie.build(cookieName(request), value)
        .path("/")
        .maxAge(value.isEmpty() ? 0 : ConsoleSession.LIFETIME.toSeconds())
        .httpOnly(true)
        .secure(request.getConnectionMetaData().isSecure())
        .sameSite(HttpCookie.SameSite.STRICT)
        .build();
  }

  /** Contains the port in the browser's address, so that brokers on one host do not share it. */
  private static String cookieName(Request request) {
    int port = request.getHttpURI().getPort();
    return port < 0 ? "vez-session" : "vez-session-" + port;
  }
}
