package dev.vez.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.systemtests.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs {@code clients/conformance/wire}, which calls {@code fila.v1} with nothing but the stock
 * gRPC library of Node.js and the protocol files, as existing clients do.
 */
@Tag("long")
@Timeout(300)
final class StockGrpcClientIT {

  enum Security {
    NONE,
    TLS_AND_API_KEYS,
    CLIENT_CERTIFICATES_TOO
  }

  private static final Path PROGRAM = Language.CLIENTS.resolve("conformance/wire");
  private static final Path PROTOS = Language.CLIENTS.resolveSibling("protos/src/main/protobuf");
  private static final String API_KEY = "a-bootstrap-key-of-more-than-32-characters";
  private static final Duration DAY = Duration.ofDays(1);

  private final Map<String, String> environment = new HashMap<>();

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  void shouldServeTheStockLibrary(Security security) throws IOException, InterruptedException {
    Programs.assumeInstalled("npm");
    for (String file : List.of("package.json", "package-lock.json", "wire.mjs")) {
      Files.copy(PROGRAM.resolve(file), folder.resolve(file));
    }
    run("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");

    try (VezServer server =
        VezServer.start(TestConfig.with(folder.resolve("data"), secure(security)))) {
      run("node", "wire.mjs", "localhost:" + server.port(), PROTOS.toString());
    }
  }

  /** Sets the environment of the client, and returns the matching settings of the broker. */
  private String[] secure(Security security) throws IOException {
    List<String> settings = new ArrayList<>();
    if (security != Security.NONE) {
      CertificateAuthority authority = CertificateAuthority.create("Test CA", DAY);
      String authorities = write("ca.pem", PemFile.of(authority.identity().certificate()));
      Identity broker = authority.issueServer(List.of("localhost"), DAY);
      settings.add("tls.cert_file=" + write("broker.pem", PemFile.of(broker.certificate())));
      settings.add("tls.key_file=" + write("broker.key", PemFile.of(broker.key())));
      settings.add("auth.bootstrap_apikey_file=" + write("api.key", API_KEY));
      environment.put("VEZ_TLS_CA_CERT", authorities);
      environment.put("VEZ_API_KEY", API_KEY);
      if (security == Security.CLIENT_CERTIFICATES_TOO) {
        Identity client = authority.issueClient("app", DAY);
        settings.add("tls.ca_file=" + authorities);
        environment.put("VEZ_TLS_CERT", write("app.pem", PemFile.of(client.certificate())));
        environment.put("VEZ_TLS_KEY", write("app.key", PemFile.of(client.key())));
      }
    }
    return settings.toArray(String[]::new);
  }

  private String write(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content).toString();
  }

  private void run(String... command) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = builder.start();
    String output = String.join("\n", process.inputReader().lines().toList());
    assertThat(process.waitFor()).as(output).isZero();
  }
}
