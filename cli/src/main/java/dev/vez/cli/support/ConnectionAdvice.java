package dev.vez.cli.support;

import dev.vez.app.tls.TrustManagers;
import dev.vez.client.VezException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.regex.Pattern;

/** Explains why a broker cannot be reached, and what the user can change. */
final class ConnectionAdvice {

  /** Netty lists the names in a certificate that is not valid for the name of the broker. */
  private static final String NAMES = "subjectAlternativeNames=";

  /** With such an alert, a broker rejects the certificate of a client (RFC 8446, section 6.2). */
  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile("alert.*(certificate|unknown_ca)", Pattern.CASE_INSENSITIVE);

  private ConnectionAdvice() {}

  /**
   * Returns an error message.
   *
   * @param place the address of the broker
   * @param failure the exception of gRPC, whose causes contain the reason
   */
  static String of(String place, Throwable failure) {
    Throwable reason = failure;
    // The innermost cause is the most precise, but only an outer cause lists the certificate's
    // names.
    while (reason.getCause() != null && !String.valueOf(reason.getMessage()).contains(NAMES)) {
      reason = reason.getCause();
    }
    if (reason instanceof ConnectException) {
      return "no broker answers at "
          + place
          + "; start one with \"vez server\", or specify its address with --addr";
    }
    return "cannot connect to the broker at " + place + ": " + explain(place, reason);
  }

  /** Whether the attempt to connect has only timed out. */
  static boolean isSilence(Throwable failure) {
    return failure instanceof VezException known
        && (known.code() == VezException.Code.DEADLINE_EXCEEDED
            || String.valueOf(known.getMessage()).contains("no node is responding"));
  }

  private static String explain(String place, Throwable reason) {
    String text = String.valueOf(reason.getMessage());
    return switch (reason) {
      case UnknownHostException _ -> "unknown host";
      case CertificateExpiredException _, CertificateNotYetValidException _ ->
          "its certificate has expired, or this machine's clock is wrong (" + text + ")";
      case Throwable path when TrustManagers.isOtherAuthority(path) ->
          "its certificate was signed by an unknown CA; specify the CA with --tls-ca-cert";
      case Throwable _ when text.contains(NAMES) ->
          "its certificate does not match the host name; use one of these names in --addr: "
              + text.substring(text.indexOf(NAMES));
      case Throwable _ when CERTIFICATE_ALERT.matcher(text).find() ->
          "the broker requires a client certificate signed by its CA; check --tls-cert and"
              + " --tls-key ("
              + text
              + ")";
      case Throwable _ when text.startsWith("not an SSL/TLS record") ->
          "the broker does not use TLS; check the port, and use http:// only on a trusted network";
      default ->
          place.startsWith("https:") ? text : text + "; if the broker uses TLS, use https://";
    };
  }
}
