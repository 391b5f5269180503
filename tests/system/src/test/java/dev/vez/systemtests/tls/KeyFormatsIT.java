package dev.vez.systemtests.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Private keys as OpenSSL writes them, in the broker and in the command line's client. */
@Timeout(120)
@Tag("extended")
final class KeyFormatsIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "genrsa -traditional -out key.pem 2048",
        "ecparam -name prime256v1 -genkey -out key.pem", // begins with a block EC PARAMETERS
        "ecparam -name secp384r1 -genkey -noout -out key.pem"
      })
  void shouldAcceptOlderFormats(String generate) throws InterruptedException {
    openssl(generate);
    openssl(
        "req -x509 -key key.pem -subj /CN=vez -addext subjectAltName=DNS:localhost -out cert.pem");
    openssl("pkey -in key.pem -traditional -aes128 -passout pass:secret -out encrypted.pem");
    Path certificate = folder.resolve("cert.pem");

    Broker broker =
        brokers.start(
            "tls.cert_file=" + certificate,
            "tls.ca_file=" + certificate,
            "tls.key_file=" + folder.resolve("key.pem"));
    assertThat(listQueues(broker, "key.pem"))
        .isEqualTo(new Invocation(0, "No queues found.\n", ""));
    assertThat(listQueues(broker, "encrypted.pem").err())
        .contains("encrypted.pem: it is encrypted");
  }

  private Invocation listQueues(Broker broker, String key) {
    return Invocation.of(
        "--addr=localhost:" + broker.port(),
        "--ca=" + folder.resolve("cert.pem"),
        "--tls-cert=" + folder.resolve("cert.pem"),
        "--tls-key=" + folder.resolve(key),
        "queue",
        "list");
  }

  private void openssl(String arguments) throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(("openssl " + arguments).split(" ", -1))
              .directory(folder.toFile())
              .start();
      assertThat(process.waitFor()).as(arguments).isZero();
    } catch (IOException missing) {
      abort("requires openssl");
    }
  }
}
