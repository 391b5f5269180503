package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.gaul.s3proxy.BlobStores;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups in a bucket of an S3 server, which stores its objects in a folder. */
final class S3BackupIT {

  private static final String TARGET = "s3://backups/brokers/vez";

  /** What listing the target prints once the store has answered. */
  private static final String REACHED = "Error: there is no backup in " + TARGET;

  @TempDir private Path folder;

  private @Nullable S3Proxy store;
  private Map<String, String> settings = Map.of();

  @BeforeEach
  void startStore() throws Exception {
    Path buckets = folder.resolve("s3");
    Files.createDirectories(buckets.resolve("backups"));
    Properties properties = new Properties();
    properties.setProperty("jclouds.filesystem.basedir", buckets.toString());
    CertificateAuthority authority = CertificateAuthority.create("S3 CA", Duration.ofDays(1));
    Files.writeString(caFile(), PemFile.of(authority.identity().certificate()));
    Identity identity = authority.issueServer(List.of("localhost"), Duration.ofDays(1));
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setKeyEntry(
        "s3", identity.key(), "secret".toCharArray(), new Certificate[] {identity.certificate()});
    try (OutputStream out = Files.newOutputStream(folder.resolve("s3.p12"))) {
      keys.store(out, "secret".toCharArray());
    }
    S3Proxy started =
        S3Proxy.builder()
            .blobStore(BlobStores.create("filesystem-nio2", properties))
            .endpoint(URI.create("http://127.0.0.1:0"))
            .secureEndpoint(URI.create("https://127.0.0.1:0"))
            .keyStore(folder.resolve("s3.p12").toString(), "secret")
            .awsAuthentication(AuthenticationType.AWS_V4, "key", "secret")
            .build();
    started.start();
    store = started;
    settings =
        Map.of(
            "aws.endpointUrl", "http://127.0.0.1:" + started.getPort(),
            "aws.region", "eu-central-1",
            "aws.accessKeyId", "key",
            "aws.secretAccessKey", "secret",
            "aws.disableEc2Metadata", "true",
            // Settings of the user do not concern this test.
            "aws.configFile", folder.resolve("none").toString(),
            "aws.sharedCredentialsFile", folder.resolve("none").toString());
    settings.forEach(System::setProperty);
  }

  @AfterEach
  void stopStore() throws Exception {
    settings.keySet().forEach(System::clearProperty);
    if (store != null) {
      store.stop();
    }
  }

  @Test
  void shouldRestoreFromABucket() throws IOException {
    try (VezServer server = VezServer.start(TestConfig.in(folder.resolve("old")));
        TestClient client = connect(server)) {
      join(client.createQueue(NewQueue.named("jobs")));
      Jobs.enqueue(client, 0, 100);
      for (int i = 0; i < 2; i++) {
        Invocation created =
            Invocation.of("--addr", address(server), "backup", "create", TARGET + "/");
        assertThat(created.err()).isEmpty();
      }
    }
    List<String> both =
        run("list").lines().skip(1).map(line -> line.substring(0, line.indexOf(' '))).toList();
    assertThat(both).hasSize(2);
    run("delete", both.getFirst());
    assertThat(run("verify")).isEqualTo("1 backup is intact\n");
    Path restored = folder.resolve("new");
    run("restore", "--data-dir", restored.toString());

    try (VezServer server = VezServer.start(TestConfig.in(restored));
        TestClient client = connect(server)) {
      assertThat(Jobs.consume(client, 100)).isEqualTo(Jobs.numbers(0, 100));
    }
  }

  @Test
  void shouldExplainWhyItCannotUseABucket() {
    assertThat(listing("s3://other/vez"))
        .isEqualTo(
            "Error: cannot use s3://other/vez: The specified bucket does not exist"
                + " (NoSuchBucket)\n");
    assertThat(Invocation.of("backup", "verify", "s3://backups/misspelt").err())
        .startsWith("Error: there is no backup in s3://backups/misspelt");
    assertThat(listing("gs://backups/vez"))
        .isEqualTo(
            "Error: the target must be a folder or s3://BUCKET/PREFIX, but is \"gs://backups/vez\"\n");

    System.setProperty("aws.secretAccessKey", "wrong");
    assertThat(listing(TARGET)).contains("cannot use " + TARGET, "SignatureDoesNotMatch");
  }

  @Test
  void shouldNameMissingSettings() {
    assumeThat(System.getenv()).doesNotContainKeys("AWS_ACCESS_KEY_ID", "AWS_REGION");

    System.clearProperty("aws.accessKeyId");
    assertThat(listing(TARGET))
        .startsWith("Error: no AWS credentials found: set AWS_ACCESS_KEY_ID");
    System.clearProperty("aws.region");
    assertThat(listing(TARGET)).startsWith("Error: no AWS region found: set AWS_REGION");
  }

  @Test
  void shouldTrustTheCaBundleOfTheAwsTools() throws IOException {
    System.setProperty(
        "aws.endpointUrl", "https://localhost:" + Objects.requireNonNull(store).getSecurePort());
    String ca = caFile().toString();

    assertThat(listingIn(Map.of())).contains("unknown CA; set AWS_CA_BUNDLE");
    assertThat(listingIn(Map.of("AWS_CA_BUNDLE", ca, "SSL_CERT_FILE", "none"))).startsWith(REACHED);
    assertThat(listingIn(Map.of("AWS_CA_BUNDLE", "", "SSL_CERT_FILE", ca))).startsWith(REACHED);
    assertThat(listingIn(Map.of("AWS_CA_BUNDLE", "none.pem")))
        .startsWith("Error: AWS_CA_BUNDLE: cannot read none.pem");

    Path config =
        Files.writeString(folder.resolve("config"), "[default]\nca_bundle = " + ca + "\n");
    System.setProperty("aws.configFile", config.toString());
    assertThat(listingIn(Map.of("SSL_CERT_FILE", "none"))).startsWith(REACHED);
  }

  @Test
  void shouldReadTheOtherSettingsOfTheAwsTools() {
    assumeThat(System.getenv()).doesNotContainKey("AWS_REGION");
    System.clearProperty("aws.region");
    assertThat(listingIn(Map.of("AWS_DEFAULT_REGION", "eu-west-1"))).startsWith(REACHED);

    String closed = "127.0.0.1:" + LoopbackPorts.free();
    assertThat(listingIn(Map.of("AWS_DEFAULT_REGION", "any", "HTTP_PROXY", closed)))
        .contains("Connection refused");

    System.setProperty("aws.endpointUrl", "127.0.0.1:9000");
    assertThat(listingIn(Map.of("AWS_DEFAULT_REGION", "any")))
        .startsWith("Error: invalid AWS settings");

    System.setProperty("aws.profile", "misspelt");
    try {
      assertThat(listingIn(Map.of()))
          .startsWith("Error: AWS_PROFILE names the profile \"misspelt\"");
    } finally {
      System.clearProperty("aws.profile");
    }
  }

  private Path caFile() {
    return folder.resolve("ca.pem");
  }

  private static String listingIn(Map<String, String> environment) {
    return Invocation.in(environment, "backup", "list", TARGET).err();
  }

  private static String listing(String target) {
    return Invocation.of("backup", "list", target).err();
  }

  private static String run(String command, String... options) {
    String[] words = new String[3 + options.length];
    words[0] = "backup";
    words[1] = command;
    words[2] = TARGET;
    System.arraycopy(options, 0, words, 3, options.length);
    Invocation done = Invocation.of(words);
    assertThat(done.err()).isEmpty();
    return done.out();
  }

  private static TestClient connect(VezServer server) {
    return TestClient.of(new BrokerAddress("127.0.0.1", server.port()));
  }

  private static String address(VezServer server) {
    return "http://127.0.0.1:" + server.port();
  }
}
