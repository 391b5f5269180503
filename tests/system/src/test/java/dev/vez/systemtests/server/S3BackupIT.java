package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.assertHasJobs;
import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.startWithJobs;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.vez.app.tls.Identity;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.TestCertificates;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Backups in a bucket of an S3 server, which stores its objects in a folder. */
@Tag("ci")
final class S3BackupIT {

  private static final String TARGET = "s3://backups/brokers/vez";

  /** What listing the target prints once the store has answered. */
  private static final String REACHED = "Error: there is no backup in " + TARGET;

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  private @Nullable S3Proxy store;
  private Map<String, String> settings = Map.of();

  @BeforeEach
  void startStore() throws Exception {
    Path buckets = folder.resolve("s3");
    Files.createDirectories(buckets.resolve("backups"));
    Properties properties = new Properties();
    properties.setProperty("jclouds.filesystem.basedir", buckets.toString());
    Identity identity = TestCertificates.CA.issueServer(List.of("localhost"), Duration.ofDays(1));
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
    Broker broker = startWithJobs(brokers.create(), 100);
    backUp(broker, TARGET + "/");
    backUp(broker, TARGET + "/");

    List<String> both =
        outputOf(vez("backup", "list", TARGET))
            .lines()
            .skip(1)
            .map(line -> line.substring(0, line.indexOf(' ')))
            .toList();
    assertThat(both).hasSize(2);
    outputOf(vez("backup", "delete", TARGET, both.getFirst()));
    assertThat(outputOf(vez("backup", "verify", TARGET))).isEqualTo("1 backup is intact\n");
    Path restored = folder.resolve("new");
    outputOf(restore(TARGET, restored));
    assertHasJobs(restored, 100);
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
    String ca = TestCertificates.AUTHORITY.toString();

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

  private static String listingIn(Map<String, String> environment) {
    return Invocation.in(environment, "backup", "list", TARGET).err();
  }

  private static String listing(String target) {
    return Invocation.of("backup", "list", target).err();
  }
}
