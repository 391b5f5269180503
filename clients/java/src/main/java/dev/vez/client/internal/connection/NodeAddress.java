package dev.vez.client.internal.connection;

/**
 * Where a node listens.
 *
 * @param host a host name or an IP address, without brackets
 */
public record NodeAddress(String host, int port) {

  /** Returns {@code host:port}. */
  public String authority() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
