package dev.vez.cli.cert;

import dev.vez.cli.support.CommandFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez cert client}: a certificate for a client. */
@Command(
    name = "client",
    description = {
      "Creates a certificate for a client, signed by the CA from vez cert new.",
      "Brokers require one if tls.ca_file is set."
    },
    footer = {"", "Example: vez cert client billing"})
final class CertClientCommand extends CertSubcommand {

  @Parameters(
      paramLabel = "NAME",
      description = "Name of the client: letters, digits, dots, hyphens and underscores.")
  private String name = "";

  @Override
  public Integer call() {
    if (!name.matches("[A-Za-z0-9_][A-Za-z0-9._-]{0,63}")) {
      throw usageError(
          "The client name must be 1 to 64 letters, digits, dots, hyphens or underscores, but is "
              + name);
    }
    CertificateFolder folder = folder();
    if (!folder.hasAuthority()) {
      throw new CommandFailure(
          "there is no CA in " + path() + "; create one with vez cert new HOST...");
    }
    folder.issue(name, authority -> authority.issueClient(name, validity()));
    out()
        .println(
            "Created a client certificate. Use it with: --tls-ca-cert "
                + folder.authorityCertificate()
                + " --tls-cert "
                + path().resolve(name + ".pem")
                + " --tls-key "
                + path().resolve(name + ".key"));
    return 0;
  }
}
