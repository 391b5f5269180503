package dev.vez.app.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A network address.
 *
 * @param host host name or IP address, without brackets
 * @param port 0 to 65,535; 0 selects any free port
 */
public record HostAndPort(String host, int port) {

  private static final int PORT_MAX = 65_535;

  /** Host names that are valid in URLs. Clients and peers could not connect to any other name. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?");

  public HostAndPort {
    if (host.isBlank() || port < 0 || port > PORT_MAX) {
      throw new IllegalArgumentException("Invalid host or port: " + host + ":" + port);
    }
  }

  /** Parses {@code host:port} or {@code [ipv6]:port}. Returns empty for anything else. */
  public static Optional<HostAndPort> parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      return Optional.empty();
    }
    String host = text.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    if (bracketed) {
      host = host.substring(1, host.length() - 1);
    }
    if (bracketed ? host.isBlank() || host.contains("/") : !NAME.matcher(host).matches()) {
      return Optional.empty();
    }
    String port = text.substring(colon + 1);
    if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > PORT_MAX) {
      return Optional.empty();
    }
    return Optional.of(new HostAndPort(host, Integer.parseInt(port)));
  }

  /** Whether only programs on this machine can connect to the address. */
  public boolean isLoopback() {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  /** The address for a socket. */
  public InetSocketAddress toSocketAddress() {
    return new InetSocketAddress(host, port);
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
