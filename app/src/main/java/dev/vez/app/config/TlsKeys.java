package dev.vez.app.config;

import static dev.vez.app.config.ValueType.file;
import static dev.vez.app.config.ValueType.maybe;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Configuration keys for TLS on the client port. */
public final class TlsKeys {

  static final String SECTION = "tls";

  public static final ConfigKey<Optional<Path>> CERTIFICATE =
      new ConfigKey<>(
          "tls.cert_file",
          maybe(file()),
          Optional.empty(),
          "PEM file with the server's certificate, followed by any intermediate"
              + " certificates. Enables TLS for clients.");

  public static final ConfigKey<Optional<Path>> KEY =
      new ConfigKey<>(
          "tls.key_file",
          maybe(file()),
          Optional.empty(),
          "PEM file with the unencrypted private key for `tls.cert_file`: RSA or EC (PKCS#8,"
              + " PKCS#1 or SEC1).");

  public static final ConfigKey<Optional<Path>> AUTHORITIES =
      new ConfigKey<>(
          "tls.ca_file",
          maybe(file()),
          Optional.empty(),
          "PEM file with CA certificates. If set, clients must present a certificate signed"
              + " by one of these CAs.");

  static final List<ConfigKey<?>> ALL = List.of(CERTIFICATE, KEY, AUTHORITIES);

  private TlsKeys() {}

  /** Reports missing files. An incomplete section must not start a server without TLS. */
  static void check(ConfigValues values) {
    String where = values.whereSet(ALL.toArray(ConfigKey<?>[]::new));
    if (!where.isEmpty() && (values.get(CERTIFICATE).isEmpty() || values.get(KEY).isEmpty())) {
      values.problem(where, "TLS needs both `tls.cert_file` and `tls.key_file`");
    }
  }
}
