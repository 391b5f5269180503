package dev.vez.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CertCommandsTest {

  /** A broker does not start if a section occurs twice in its configuration. */
  private static final Pattern SECTION = Pattern.compile("(?m)^\\[");

  @TempDir private Path folder;

  @Test
  void shouldCreateACertificateForEachBrokerAndClient()
      throws IOException, GeneralSecurityException {
    Invocation created = cert("new", "10.0.0.1", "broker.example", "fd00::1");

    assertThat(created.code()).isZero();
    assertThat(created.out())
        .contains("Created a CA: " + file("ca.pem"))
        .contains("cert_file = \"" + file("10.0.0.1.pem") + "\"")
        .contains("# In the [tls] section of vez.toml on 10.0.0.1")
        .contains("--addr https://10.0.0.1:5555 --tls-ca-cert " + file("ca.pem"))
        .doesNotContainPattern(SECTION);
    X509Certificate authority = certificate("ca.pem");
    for (String name : new String[] {"10.0.0.1", "broker.example", "fd00--1"}) {
      certificate(name + ".pem").verify(authority.getPublicKey());
      assertThat(Files.getPosixFilePermissions(file(name + ".key")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
    assertThat(certificate("10.0.0.1.pem").getSubjectAlternativeNames())
        .<Object>extracting(name -> name.get(1))
        .containsExactly("10.0.0.1", "localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");

    assertThat(cert("client", "billing").out()).contains("--tls-cert " + file("billing.pem"));
    certificate("billing.pem").verify(authority.getPublicKey());
  }

  @Test
  void shouldCreateACertificateForEachNodeOfACluster()
      throws IOException, GeneralSecurityException {
    Invocation created = cert("node", "1", "2");

    assertThat(created.code()).isZero();
    assertThat(created.out())
        .contains("# In the [cluster] section of vez.toml on node 2:")
        .contains("node_cert_file = \"" + file("node-2.pem") + "\"")
        .contains("node_ca_file = \"" + file("ca.pem") + "\"")
        .doesNotContainPattern(SECTION);
    certificate("node-2.pem").verify(certificate("ca.pem").getPublicKey());
    assertThat(certificate("node-2.pem").getSubjectAlternativeNames())
        .<Object>extracting(name -> name.get(1))
        .containsExactly("vez:node:2");
    assertThat(cert("node", "0").code()).isEqualTo(2);
  }

  @Test
  void shouldSignLaterCertificatesWithTheSameCa() throws IOException, GeneralSecurityException {
    cert("new", "10.0.0.1");
    byte[] authority = Files.readAllBytes(file("ca.pem"));

    assertThat(cert("new", "10.0.0.2").code()).isZero();

    assertThat(file("ca.pem")).hasBinaryContent(authority);
    certificate("10.0.0.2.pem").verify(certificate("ca.pem").getPublicKey());
  }

  @Test
  void shouldNotOverwriteACertificate() throws IOException {
    cert("new", "10.0.0.1");
    byte[] content = Files.readAllBytes(file("10.0.0.1.pem"));

    assertThat(cert("new", "10.0.0.1"))
        .isEqualTo(
            new Invocation(
                1,
                "",
                "Error: "
                    + file("10.0.0.1.pem")
                    + " already exists; remove it to create a new one\n"));
    assertThat(file("10.0.0.1.pem")).hasBinaryContent(content);
  }

  @Test
  void shouldExplainThatAClientNeedsACa() {
    assertThat(cert("client", "billing").err())
        .isEqualTo(
            "Error: there is no CA in " + folder + "; create one with vez cert new HOST...\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1:5555", "https://broker", "a b", "../broker"})
  void shouldRejectWhatIsNotAHost(String host) {
    Invocation run = cert("new", host);

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("HOST must be a host name or an IP address without a port");
    assertThat(folder).isEmptyDirectory();
  }

  private Invocation cert(String command, String... arguments) {
    String[] all = new String[arguments.length + 4];
    all[0] = "cert";
    all[1] = command;
    all[2] = "--dir";
    all[3] = folder.toString();
    System.arraycopy(arguments, 0, all, 4, arguments.length);
    return Invocation.of(all);
  }

  private Path file(String name) {
    return folder.resolve(name);
  }

  private X509Certificate certificate(String name) {
    return PemFile.certificates(file(name)).getFirst();
  }
}
