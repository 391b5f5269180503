package dev.vez.app.config;

import static dev.vez.app.config.ValueType.file;
import static dev.vez.app.config.ValueType.maybe;
import static dev.vez.app.config.ValueType.secret;

import dev.vez.app.tls.CertificateProblem;
import dev.vez.app.tls.GeneratedSecret;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The configuration keys for authentication between cluster nodes. */
public final class NodeTlsKeys {

  private static final int SECRET_LENGTH_MIN = 16;

  public static final ConfigKey<String> SECRET =
      new ConfigKey<>(
          "cluster.secret",
          secret(SECRET_LENGTH_MIN),
          "",
          "Cluster secret, created by `vez cluster secret`; must be the same on all nodes."
              + " Nodes derive their certificates from it. Required in a cluster without"
              + " `node_cert_file`.");

  public static final ConfigKey<String> PREVIOUS_SECRET =
      new ConfigKey<>(
          "cluster.secret_previous",
          secret(SECRET_LENGTH_MIN),
          "",
          "A second secret to accept while the secret is being rotated node by node"
              + " ([tls.md](../operations/tls.md#replace-the-cluster-secret)).");

  public static final ConfigKey<Optional<Path>> CERTIFICATE =
      new ConfigKey<>(
          "cluster.node_cert_file",
          maybe(file()),
          Optional.empty(),
          "PEM file with the certificate of this node, created by `vez cert node`. Replaces the certificate that is derived from `secret`.");

  public static final ConfigKey<Optional<Path>> KEY =
      new ConfigKey<>(
          "cluster.node_key_file",
          maybe(file()),
          Optional.empty(),
          "PEM file with the unencrypted private key for `node_cert_file`: RSA or EC"
              + " (PKCS#8, PKCS#1 or SEC1).");

  public static final ConfigKey<Optional<Path>> AUTHORITIES =
      new ConfigKey<>(
          "cluster.node_ca_file",
          maybe(file()),
          Optional.empty(),
          "PEM file with the CAs that sign node certificates.");

  static final List<ConfigKey<?>> ALL =
      List.of(SECRET, PREVIOUS_SECRET, CERTIFICATE, KEY, AUTHORITIES);

  private NodeTlsKeys() {}

  /** Reports settings with which the nodes could not authenticate each other. */
  static void check(ConfigValues values) {
    String files = values.whereSet(CERTIFICATE, KEY, AUTHORITIES);
    if (!files.isEmpty()) {
      if (Stream.of(CERTIFICATE, KEY, AUTHORITIES).anyMatch(key -> values.get(key).isEmpty())) {
        values.problem(
            files,
            "node certificates need `cluster.node_cert_file`, `cluster.node_key_file` and"
                + " `cluster.node_ca_file`");
      }
      return;
    }
    checkSecret(values, SECRET);
    checkSecret(values, PREVIOUS_SECRET);
    String where = values.whereSet(SECRET);
    if (values.get(SECRET).isEmpty()) {
      // An invalid secret also counts as unset, but has already been reported.
      if (where.isEmpty() || values.problems().stream().noneMatch(it -> it.where().equals(where))) {
        values.problem(
            values.whereSet(SECRET, ClusterKeys.ENABLED),
            "`cluster.secret` must be set in a cluster, to the same value on all nodes. Create one"
                + " with: vez cluster secret");
      }
    } else if (values.get(SECRET).equals(values.get(PREVIOUS_SECRET))) {
      values.problem(
          where,
          "`cluster.secret` is the same as `cluster.secret_previous`, so the secret would"
              + " not be rotated. Environment variables such as VEZ_CLUSTER_SECRET override the"
              + " file: see docs/operations/tls.md, \"Replace the cluster secret\"");
    }
  }

  /** A human-chosen secret could be guessed, so keys are never derived from one. */
  private static void checkSecret(ConfigValues values, ConfigKey<String> key) {
    try {
      if (!values.get(key).isEmpty()) {
        var _ = GeneratedSecret.parse(values.get(key));
      }
    } catch (CertificateProblem problem) {
      values.problem(values.whereSet(key), "`" + key.name() + "` " + problem.getMessage());
    }
  }
}
