package dev.vez.cli.cert;

import dev.vez.app.config.HostAndPort;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez cert new}: certificates for brokers. */
@Command(
    name = "new",
    description = {
      "Creates a certificate for each broker, and a CA that signs them.",
      "If the folder already has a CA, that CA signs the new certificates."
    },
    footer = {"", "Example: vez cert new 10.0.0.1 10.0.0.2 broker.example"})
final class CertNewCommand extends CertSubcommand {

  /** Valid for every broker, for clients on the same machine. */
  private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "::1");

  @Parameters(
      paramLabel = "HOST",
      arity = "1..*",
      description = "Host name or IP address at which clients reach a broker.")
  private Set<String> hosts = new LinkedHashSet<>();

  @Override
  public Integer call() {
    for (String host : hosts) {
      if (!isHost(host)) {
        throw usageError(
            "HOST must be a host name or an IP address without a port, but is " + host);
      }
    }
    CertificateFolder folder = folder();
    boolean isNew = !folder.hasAuthority();
    folder.createAuthority();
    for (String host : hosts) {
      SequencedSet<String> names = new LinkedHashSet<>(List.of(host));
      names.addAll(LOCAL);
      folder.issue(
          nameFor(host), authority -> authority.issueServer(List.copyOf(names), validity()));
    }
    if (isNew) {
      out().println("Created a CA: " + folder.authorityCertificate());
      out()
          .println(
              "Its private key signs new certificates. Keep it safe, and do not copy it to the"
                  + " brokers: "
                  + folder.authorityKey());
    }
    for (String host : hosts) {
      out().println();
      out()
          .println(
              "# In the [tls] section of vez.toml on "
                  + host
                  + " (add the section if it is missing):");
      out().println("cert_file = \"" + path().resolve(nameFor(host) + ".pem") + "\"");
      out().println("key_file = \"" + path().resolve(nameFor(host) + ".key") + "\"");
    }
    out().println();
    out()
        .println(
            "Clients connect with: vez --addr https://"
                + bracketed(hosts.iterator().next())
                + ":5555 --tls-ca-cert "
                + folder.authorityCertificate()
                + " queue list");
    return 0;
  }

  private static boolean isHost(String text) {
    try {
      var _ = InetAddress.ofLiteral(text);
      return true;
    } catch (IllegalArgumentException notAnAddress) {
      return !text.contains(":") && HostAndPort.parse(text + ":1").isPresent();
    }
  }

  /** File names must not contain the colons of an IPv6 address. */
  private static String nameFor(String host) {
    return host.replace(':', '-');
  }

  private static String bracketed(String host) {
    return host.contains(":") ? "[" + host + "]" : host;
  }
}
