package dev.vez.adapters.jraft;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's address.
 *
 * @param host host name, IPv4 address, or IPv6 address in brackets
 * @param port 1 to 65,535
 */
record Address(String host, int port) {

  private static final String ANY = "0.0.0.0";
  private static final int PORT_MAX = 65_535;
  private static final Pattern TEXT =
      Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[^:\\[\\]\\s]+):([0-9]{1,5})");

  static Address parse(String text) {
    Matcher matcher = TEXT.matcher(text);
    int port = matcher.matches() ? Integer.parseInt(matcher.group(2)) : 0;
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException("Address must be host:port, but is '" + text + "'");
    }
    return new Address(matcher.group(1), port);
  }

  /** Whether this is a wildcard address such as 0.0.0.0, which other nodes cannot connect to. */
  boolean isAny() {
    return host.equals(ANY);
  }
}
