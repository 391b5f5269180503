package dev.vez.ports.peers;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/**
 * The name of a node in its certificate: the URI {@code vez:node:NUMBER}. Certificates of nodes
 * contain no addresses, so nodes can move.
 */
public final class NodeName {

  private static final String PREFIX = "vez:node:";

  /** Type of a URI among the alternative names (RFC 5280, 4.2.1.6). */
  private static final int URI = 6;

  private NodeName() {}

  /** Returns the name of a node, for its certificate. */
  public static String of(long nodeId) {
    return PREFIX + nodeId;
  }

  /** Returns the node ID in a certificate; empty if it is not a node certificate. */
  public static OptionalLong find(X509Certificate certificate) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return OptionalLong.empty();
    }
    if (names == null) {
      return OptionalLong.empty();
    }
    return names.stream()
        .filter(name -> name.get(0).equals(URI) && name.get(1).toString().startsWith(PREFIX))
        .map(name -> name.get(1).toString().substring(PREFIX.length()))
        .filter(number -> number.matches("[1-9][0-9]{0,17}"))
        .mapToLong(Long::parseLong)
        .findFirst();
  }
}
