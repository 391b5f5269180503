package dev.vez.adapters.grpc.codec;

import io.grpc.Metadata;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The caller's identity, as passed to another node with a relayed call. The header is only valid on
 * the cluster port.
 *
 * @param connection number of the client's connection to the node that it has called
 * @param credential identifies the caller; contains no slash
 * @param address network address of the client, for display; contains no slash
 * @param software the header {@code user-agent} of the client
 */
public record RelayedCaller(long connection, String credential, String address, String software) {

  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("vez-caller", Metadata.ASCII_STRING_MARSHALLER);

  private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18})/([^/]*)/([^/]*)/(.*)");

  /** Returns the headers of a relayed call. */
  public Metadata headers() {
    Metadata headers = new Metadata();
    headers.put(
        HEADER, connection + "/" + credential + "/" + address + "/" + StatusText.of(software));
    return headers;
  }

  /** Returns the caller of a relayed call, null if the headers do not name one. */
  public static @Nullable RelayedCaller find(Metadata headers) {
    @Nullable String value = headers.get(HEADER);
    Matcher parts = FORMAT.matcher(value == null ? "" : value);
    return parts.matches()
        ? new RelayedCaller(
            Long.parseLong(parts.group(1)), parts.group(2), parts.group(3), parts.group(4))
        : null;
  }
}
