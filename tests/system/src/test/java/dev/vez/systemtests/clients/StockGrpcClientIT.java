package dev.vez.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs {@code clients/conformance/wire}, which calls {@code fila.v1} with nothing but the stock
 * gRPC library of Node.js and the protocol files, as existing clients do.
 */
@Tag("ci")
@Timeout(300)
final class StockGrpcClientIT {

  enum Security {
    NONE,
    TLS_AND_API_KEYS,
    CLIENT_CERTIFICATES_TOO
  }

  private static final Path PROGRAM = Language.CLIENTS.resolve("conformance/wire");
  private static final Path PROTOS = Language.CLIENTS.resolveSibling("protos/src/main/protobuf");

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private static Path project;

  @BeforeAll
  static void install() throws IOException, InterruptedException {
    Programs.assumeInstalled("npm");
    for (String file : List.of("package.json", "package-lock.json", "wire.mjs")) {
      Files.copy(PROGRAM.resolve(file), project.resolve(file));
    }
    run(Map.of(), "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
  }

  @ParameterizedTest
  @EnumSource
  void shouldServeTheStockLibrary(Security security) throws IOException, InterruptedException {
    Broker broker = brokers.create();
    if (security != Security.NONE) {
      broker.withTls().withApiKey();
    }
    Map<String, String> environment = broker.clientVariables();
    if (security == Security.CLIENT_CERTIFICATES_TOO) {
      broker.with("tls.ca_file=" + TestCertificates.AUTHORITY);
      Identity client = TestCertificates.CA.issueClient("app", Duration.ofDays(1));
      environment.put("VEZ_TLS_CERT", write("app.pem", PemFile.of(client.certificate())));
      environment.put("VEZ_TLS_KEY", write("app.key", PemFile.of(client.key())));
    }
    broker.start();

    run(environment, "node", "wire.mjs", "localhost:" + broker.port(), PROTOS.toString());
  }

  private static String write(String name, String content) throws IOException {
    return Files.writeString(project.resolve(name), content).toString();
  }

  private static void run(Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(project.toFile()).redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = builder.start();
    String output = String.join("\n", process.inputReader().lines().toList());
    assertThat(process.waitFor()).as(output).isZero();
  }
}
