package dev.vez.cli.cert;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez cert node}: certificates for authentication between cluster nodes. */
@Command(
    name = "node",
    description = {
      "Creates a certificate for each node of a cluster, and a CA that signs them.",
      "Not needed if the nodes share a secret from vez cluster secret."
    },
    footer = {"", "Example: vez cert node 1 2 3"})
final class CertNodeCommand extends CertSubcommand {

  @Parameters(
      paramLabel = "NODE",
      arity = "1..*",
      description = "ID of a node, as in cluster.node_id.")
  private List<Integer> nodes = new ArrayList<>();

  @Override
  public Integer call() {
    for (int node : nodes) {
      if (node < 1) {
        throw usageError("A node ID must be at least 1, but is " + node);
      }
    }
    CertificateFolder folder = folder();
    boolean isNew = !folder.hasAuthority();
    folder.createAuthority();
    for (int node : nodes) {
      folder.issue("node-" + node, authority -> authority.issueNode(node, validity()));
    }
    if (isNew) {
      out().println("Created a CA: " + folder.authorityCertificate());
      out()
          .println(
              "Its private key signs new certificates. Keep it safe, and do not copy it to the"
                  + " nodes: "
                  + folder.authorityKey());
    }
    for (int node : nodes) {
      out().println();
      out().println("# In the [cluster] section of vez.toml on node " + node + ":");
      out().println("node_cert_file = \"" + path().resolve("node-" + node + ".pem") + "\"");
      out().println("node_key_file = \"" + path().resolve("node-" + node + ".key") + "\"");
      out().println("node_ca_file = \"" + folder.authorityCertificate() + "\"");
    }
    return 0;
  }
}
