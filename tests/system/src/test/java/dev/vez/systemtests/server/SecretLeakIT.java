package dev.vez.systemtests.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.app.tls.PemFile;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.TestCertificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Whoever reads backups, logs or the runtime configuration must not find a usable secret. */
@Timeout(300)
@Tag("ci")
final class SecretLeakIT {

  private static final String METRICS_TOKEN = "a-token-that-only-prometheus-knows";
  private static final String UNKNOWN = "vez_a-key-that-was-mistyped-or-belongs-elsewhere";
  private static final Pattern TOKEN = Pattern.compile("vez_[\\w-]{43}");

  private record Key(String id, String token) {}

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path data;

  private final String clusterSecret = GeneratedSecret.create();
  private final String previousSecret = GeneratedSecret.create();
  private final Map<String, String> environment = new HashMap<>();

  /** Secrets in all forms in which they could appear, by description. */
  private final Map<String, String> secrets = new LinkedHashMap<>();

  private final StringBuilder output = new StringBuilder();

  @Test
  void shouldRevealNoSecret() throws IOException {
    Path config = configure();
    Broker broker = brokers.at(data).asProcess().withOptions("--config", config.toString()).start();
    environment.put("VEZ_ADDR", "https://localhost:" + broker.port());
    environment.put("VEZ_TLS_CA_CERT", TestCertificates.AUTHORITY.toString());
    useAndMisuse();
    broker.stop();
    List<String> log = broker.process().lines();
    // The command line sets the level of this process.
    mistakesInTheConfiguration(Files.readString(config).replace("\"trace\"", "\"info\""));

    assertThat(output)
        .as("the calls worked")
        .contains("shared.name", "no produce permission", "unknown, revoked", "uses TLS");
    assertThat(log).as("the log is complete").anyMatch(line -> line.contains("API key"));
    assertNoSecretIn("an answer or error", output.toString());
    assertNoSecretIn("the log", String.join("\n", log));
    boolean isPayloadFound = false;
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertNoSecretIn(file.toString(), content);
        isPayloadFound |= content.contains("the payload");
      }
    }
    assertThat(isPayloadFound).as("data is stored in a form that this test can search").isTrue();
  }

  private Path configure() throws IOException {
    byte[] key = PemFile.privateKey(TestCertificates.KEY).getEncoded();
    // The second line of the file, because the first one is similar in all keys.
    secrets.put("the private key", Base64.getEncoder().encodeToString(key).substring(64));
    secrets.put(
        "the private key in binary",
        new String(key, key.length - 32, 32, StandardCharsets.ISO_8859_1));
    addClusterSecret("the cluster secret", clusterSecret);
    addClusterSecret("the previous cluster secret", previousSecret);
    secrets.put("the bootstrap key", Broker.ROOT_KEY);
    secrets.put("the token for metrics", METRICS_TOKEN);
    secrets.put("an unknown API key", UNKNOWN);
    return Files.writeString(
        brokers.folder().resolve("vez.toml"),
        """
        log.level = "trace"
        audit.file = "%s/audit.log"
        auth.bootstrap_apikey = "%s"
        http.listen_addr = "127.0.0.1:0"
        http.metrics_token = "%s"
        tls.cert_file = "%s"
        tls.key_file = "%s"
        cluster.enabled = true
        cluster.bind_addr = "127.0.0.1:%d"
        cluster.advertise_client_addr = "127.0.0.1:1"
        cluster.secret = "%s"
        cluster.secret_previous = "%s"
        """
            .formatted(
                data,
                Broker.ROOT_KEY,
                METRICS_TOKEN,
                TestCertificates.CERTIFICATE,
                TestCertificates.KEY,
                LoopbackPorts.free(),
                clusterSecret,
                previousSecret));
  }

  private void addClusterSecret(String name, String secret) {
    secrets.put(name, secret);
    byte[] bytes = Base64.getUrlDecoder().decode(secret.substring("vezs_".length()));
    // Without the checksum at the end.
    secrets.put(name + " in binary", new String(bytes, 0, 32, StandardCharsets.ISO_8859_1));
  }

  private void useAndMisuse() {
    environment.put("VEZ_API_KEY", Broker.ROOT_KEY);
    run("queue", "create", "orders");
    run("config", "set", "shared.name", "value");
    String token = createKey("--perm", "produce:orders").token();
    Key revoked = createKey("--superadmin");
    run("auth", "revoke", revoked.id());
    run("auth", "list");
    run("cluster", "status");
    run("config", "list");

    environment.put("VEZ_API_KEY", token);
    run("publish", "orders", "the payload");
    run("publish", "other", "hello");
    run("config", "list");
    for (String wrong : List.of(revoked.token(), UNKNOWN, clusterSecret)) {
      environment.put("VEZ_API_KEY", wrong);
      run("queue", "list");
    }
    environment.put("VEZ_API_KEY", token);
    environment.remove("VEZ_TLS_CA_CERT");
    environment.put("VEZ_ADDR", environment.getOrDefault("VEZ_ADDR", "").replace("https", "http"));
    run("queue", "list");
  }

  /** Does not record the output, the only one that contains the token. */
  private Key createKey(String... options) {
    String[] args =
        Stream.concat(Stream.of("auth", "create", "--name", "app"), Stream.of(options))
            .toArray(String[]::new);
    String created = Invocation.in(environment, args).out();
    Matcher token = TOKEN.matcher(created);
    Matcher id = Pattern.compile("Key ID +: (\\S+)").matcher(created);
    assertThat(token.find() && id.find()).as(created).isTrue();
    secrets.put("API key " + id.group(1), token.group());
    return new Key(id.group(1), token.group());
  }

  /** Errors name the setting, but do not quote its value. */
  private void mistakesInTheConfiguration(String config) throws IOException {
    for (String broken :
        List.of(
            config.replace(clusterSecret + '"', clusterSecret),
            config.replace(Broker.ROOT_KEY, Broker.ROOT_KEY + " with blanks"),
            config.replace(METRICS_TOKEN + '"', METRICS_TOKEN + "\\q\""),
            config.replace("cluster.secret_previous", "cluster.secret_prevoius"),
            config.replace(
                TestCertificates.CERTIFICATE.toString(), TestCertificates.KEY.toString()))) {
      assertThat(broken).isNotEqualTo(config);
      Path file = Files.writeString(brokers.folder().resolve("broken.toml"), broken);
      Invocation failed =
          Invocation.of(
              "server", "--config", file.toString(), "--data-dir", data.resolve("new").toString());
      assertThat(failed.code()).as(failed.err()).isNotZero();
      output.append(failed.out()).append(failed.err());
    }
  }

  private void run(String... args) {
    Invocation invocation = Invocation.in(environment, args);
    output.append(invocation.out()).append(invocation.err());
  }

  private void assertNoSecretIn(String where, String text) {
    secrets.forEach(
        (name, secret) -> assertThat(text.contains(secret)).as(name + " in " + where).isFalse());
  }
}
