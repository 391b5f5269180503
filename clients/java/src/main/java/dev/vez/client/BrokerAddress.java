package dev.vez.client;

import dev.vez.client.internal.connection.NodeAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;

/**
 * The address of a broker.
 *
 * @param host a host name or an IP address, without brackets
 * @param port 1 to 65,535
 * @param secure whether connections use TLS
 */
public record BrokerAddress(String host, int port, boolean secure) {

  /** The port used if an address does not name one. */
  public static final int DEFAULT_PORT = 5555;

  private static final int PORT_MAX = 65_535;

  public BrokerAddress {
    if (host.isBlank() || port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException(
          "Invalid address " + host + ":" + port + "; use a host and a port from 1 to 65535");
    }
  }

  /** An address for connections without TLS. */
  public BrokerAddress(String host, int port) {
    this(host, port, false);
  }

  /**
   * Parses {@code http://host:port}, {@code http://host} or {@code host:port}, or the same with
   * {@code https} for TLS.
   *
   * @throws IllegalArgumentException if the text has any other form
   */
  public static BrokerAddress parse(String text) {
    rejectCells(text);
    try {
      URI uri = new URI(text.contains("://") ? text : "http://" + text);
      boolean secure = "https".equals(uri.getScheme());
      boolean bare = "".equals(uri.getPath()) || "/".equals(uri.getPath());
      if ((secure || "http".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getRawUserInfo() == null
          && uri.getRawQuery() == null
          && uri.getRawFragment() == null
          && bare) {
        int port = uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
        return new BrokerAddress(withoutBrackets(uri.getHost()), port, secure);
      }
    } catch (URISyntaxException notAnAddress) {
      // Reported below, like every other text that is not an address.
    }
    throw new IllegalArgumentException("Invalid address \"" + text + "\"; use http://HOST:PORT");
  }

  /**
   * Parses the addresses of one or more nodes of a cluster, separated by commas, as in {@code
   * https://node1:5555,node2:5555}. An address without {@code http://} or {@code https://} is like
   * the one before it.
   *
   * @throws IllegalArgumentException if the text has any other form
   */
  public static List<BrokerAddress> parseAll(String text) {
    rejectCells(text);
    List<BrokerAddress> addresses = new ArrayList<>();
    boolean isSecure = false;
    for (String part : text.split(",", -1)) {
      BrokerAddress address = parse(part.strip());
      boolean isLikeLast = !part.contains("://") && isSecure;
      isSecure = isLikeLast || address.secure();
      addresses.add(isLikeLast ? address.secured() : address);
    }
    return addresses;
  }

  private static void rejectCells(String text) {
    if (text.contains("=") || text.contains(";")) {
      throw new IllegalArgumentException(
          "Invalid address \""
              + text
              + "\"; cells are no longer supported: list the nodes of one cluster, separated by"
              + " commas, and scale out with Raft groups");
    }
  }

  /** Returns the same address with TLS. */
  public BrokerAddress secured() {
    return new BrokerAddress(host, port, true);
  }

  private static String withoutBrackets(String host) {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  /** Whether the host is this machine, without a DNS lookup. */
  boolean isLoopback() {
    return host.matches("(?i)(.+\\.)?localhost\\.?|127(\\.\\d+){3}|[0:]+:0*1");
  }

  NodeAddress node() {
    return new NodeAddress(host, port);
  }

  /** Returns the address as a URL. */
  @Override
  public String toString() {
    return (secure ? "https://" : "http://") + node().authority();
  }
}
