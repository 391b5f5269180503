package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.BackupSteps.assertDoesNotStart;
import static dev.vez.systemtests.server.BackupSteps.assertHasJobs;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.filesIn;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.startWithJobs;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Backups with default settings in S3 servers that differ from Amazon's. */
@Tag("extended")
final class S3ServersIT {

  private static final String TARGET = "s3://backups/brokers/vez";
  private static final int JOBS = 10;

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  private final int port = LoopbackPorts.free();
  private final List<String> vez = new ArrayList<>();
  private @Nullable Process store;

  @BeforeEach
  void useOnlyThisStore() {
    vez.addAll(
        List.of(
            "env",
            "AWS_ENDPOINT_URL=http://127.0.0.1:" + port,
            "AWS_REGION=any",
            "AWS_ACCESS_KEY_ID=key",
            "AWS_SECRET_ACCESS_KEY=secret",
            "AWS_EC2_METADATA_DISABLED=true",
            "AWS_CONFIG_FILE=none",
            "AWS_SHARED_CREDENTIALS_FILE=none"));
    vez.addAll(Programs.vez(List.of("-XX:-AutoCreateSharedArchive", "-XX:+UseSerialGC")));
  }

  @AfterEach
  void stopStore() throws InterruptedException {
    if (store != null) {
      store.destroyForcibly().waitFor();
    }
  }

  @Test
  void shouldRestoreFromRclone() throws IOException, InterruptedException {
    startRclone();
    backUpAndRestore();
  }

  @Test
  void shouldRestoreFromSeaweedFs() throws IOException, InterruptedException {
    startSeaweedFs();
    backUpAndRestore();
  }

  /** rclone accepts uploads with a trailing checksum, but stores their framing as content. */
  @Test
  void shouldFailIfTheStoreChangesWhatItReceives() throws IOException, InterruptedException {
    startRclone();
    vez.add(1, "AWS_REQUEST_CHECKSUM_CALCULATION=when_supported");

    Broker broker = startWithJobs(brokers.create(), JOBS);
    assertThat(errorOf(backup("create", TARGET, "--addr", broker.url())))
        .contains("cannot read back");
    assertThat(filesIn(folder.resolve("s3")))
        .noneMatch(file -> file.toString().endsWith("manifest"));
  }

  private void backUpAndRestore() throws IOException, InterruptedException {
    Broker broker = startWithJobs(brokers.create(), JOBS);
    TestClient client = broker.client();
    // Makes a file that is uploaded in many chunks.
    byte[] noise = new byte[900_000];
    join(client.createQueue(NewQueue.named("large")));
    for (int i = 0; i < 10; i++) {
      new Random(i).nextBytes(noise);
      join(client.enqueue("large", Map.of(), ByteString.copyFrom(noise)));
    }
    String first = outputOf(backup("create", TARGET, "--addr", broker.url())).split(" ", -1)[2];
    assertThat(outputOf(backup("create", TARGET, "--addr", broker.url())))
        .contains("with 8 MiB, of which 0 MiB were new");
    outputOf(backup("delete", TARGET, first));
    assertThat(outputOf(backup("verify", TARGET))).isEqualTo("1 backup is intact\n");

    Path data = folder.resolve("data");
    assertThat(errorOf(backup("restore", "s3://backups/brokers", "--data-dir", data)))
        .contains("there is no backup");
    assertDoesNotStart(data);
    assertThat(outputOf(backup("restore", TARGET, "--data-dir", data))).contains("messages: 20");
    assertHasJobs(data, JOBS);
  }

  private Invocation backup(Object... arguments) throws IOException, InterruptedException {
    return Commands.run(
        folder, Stream.concat(vez.stream(), Stream.of("backup")).toList(), arguments);
  }

  private void startRclone() throws IOException {
    Files.createDirectories(folder.resolve("s3/backups"));
    start(
        "rclone",
        "serve",
        "s3",
        "s3",
        "--addr=127.0.0.1:" + port,
        "--auth-key=key,secret",
        "--config=rclone.conf",
        "--cache-dir=cache");
  }

  private void startSeaweedFs() throws IOException {
    Files.createDirectory(folder.resolve("s3"));
    Files.writeString(
        folder.resolve("s3.json"),
        """
        {"identities": [{"name": "vez", "actions": ["Admin", "Read", "Write", "List"],
                         "credentials": [{"accessKey": "key", "secretKey": "secret"}]}]}
        """);
    List<String> options =
        new ArrayList<>(
            List.of(
                "server",
                "-dir=s3",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=32",
                "-volume.max=20",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.port=" + port,
                "-s3.port.grpc=" + LoopbackPorts.free()));
    for (String part : List.of("master", "volume", "filer")) {
      options.add("-" + part + ".port=" + LoopbackPorts.free());
      options.add("-" + part + ".port.grpc=" + LoopbackPorts.free());
    }
    start("weed", options.toArray());
    try (S3Client client =
        S3Client.builder()
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .endpointOverride(URI.create("http://127.0.0.1:" + port))
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(() -> AwsBasicCredentials.create("key", "secret"))
            .build()) {
      client.createBucket(bucket -> bucket.bucket("backups"));
    }
  }

  private void start(String program, Object... arguments) throws IOException {
    Programs.assumeInstalled(program);
    Path log = folder.resolve("store.log");
    Process started =
        Commands.builder(folder, List.of(program), arguments)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    store = started;
    Conditions.await(() -> !started.isAlive() || isListening());
    assertThat(started.isAlive()).as(Files.readString(log)).isTrue();
  }

  private boolean isListening() {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }
}
