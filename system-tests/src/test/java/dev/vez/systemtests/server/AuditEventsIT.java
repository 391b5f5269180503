package dev.vez.systemtests.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.CreateApiKeyRequest;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What the audit log records besides administrative calls. */
@Timeout(60)
final class AuditEventsIT {

  private static final String ROOT = "the-bootstrap-key-of-this-test-1";
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @TempDir private Path folder;

  @Test
  void shouldRecordTheUseOfAnExpiredKey() {
    try (VezServer server = start("auth.bootstrap_apikey=" + ROOT);
        TestClient root = connect(server, ClientOptions.DEFAULT.withApiKey(ROOT))) {
      long expiry = System.currentTimeMillis() + 500;
      CreateApiKeyResponse key =
          root.call(
                  FilaAdminGrpc.getCreateApiKeyMethod(),
                  CreateApiKeyRequest.newBuilder().setName("brief").setExpiresAtMs(expiry).build())
              .toCompletableFuture()
              .join();
      Conditions.await(() -> System.currentTimeMillis() > expiry);

      try (TestClient late = connect(server, ClientOptions.DEFAULT.withApiKey(key.getKey()))) {
        assertThatThrownBy(() -> late.listQueues().toCompletableFuture().join())
            .isInstanceOf(CompletionException.class);
      }

      awaitLine("\"key\":\"" + key.getKeyId() + "\".*expired API key.*UNAUTHENTICATED");
    }
  }

  /** If the key of an admin leaks, the operator must find the keys that were created with it. */
  @Test
  void shouldNameTheIdOfANewKey() {
    try (VezServer server = start("auth.bootstrap_apikey=" + ROOT);
        TestClient root = connect(server, ClientOptions.DEFAULT.withApiKey(ROOT))) {
      CreateApiKeyResponse key = ApiKeys.createSuperadmin(root, "second");

      awaitLine(
          "CreateApiKey.*\"target\":\"second\".*superadmin.*key ID: " + key.getKeyId() + ".*OK");
      assertThat(log()).doesNotContain(key.getKey());
    }
  }

  /** What an intruder tries must not hide behind a harmless call. */
  @Test
  void shouldRecordEachMethodThatACallerTries() {
    try (VezServer server = start("auth.bootstrap_apikey=" + ROOT);
        TestClient root = connect(server, ClientOptions.DEFAULT.withApiKey(ROOT))) {
      CreateApiKeyResponse tenant = ApiKeys.create(root, "tenant");
      try (TestClient client = connect(server, ClientOptions.DEFAULT.withApiKey(tenant.getKey()))) {
        for (int i = 0; i < 3; i++) {
          assertThatThrownBy(() -> client.listQueues().toCompletableFuture().join())
              .hasMessageContaining("admin");
        }
        assertThatThrownBy(() -> ApiKeys.createSuperadmin(client, "mine"))
            .hasMessageContaining("admin");
      }
      awaitLine("ListQueues.*PERMISSION_DENIED");
      awaitLine("CreateApiKey.*PERMISSION_DENIED");
    }
  }

  @Test
  void shouldShowTheOldAndTheNewValueOfASetting() {
    try (VezServer server = start("auth.bootstrap_apikey=" + ROOT);
        TestClient root = connect(server, ClientOptions.DEFAULT.withApiKey(ROOT))) {
      for (String value : List.of("10,20", "5,5", "")) {
        root.setConfig("throttle.api", value).toCompletableFuture().join();
      }
      awaitLine("SetConfig.*throttle.api: unset -> 10,20.*OK");
      awaitLine("SetConfig.*throttle.api: 10,20 -> 5,5.*OK");
      awaitLine("SetConfig.*throttle.api: 5,5 -> unset.*OK");
    }
  }

  /** Anyone who reaches the port could otherwise fill the disk. */
  @Test
  void shouldNotListEachCallWithAWrongKey() throws IOException {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.vez");
    logger.addAppender(lines);
    logger.setLevel(Level.WARN);
    try (VezServer server = start("auth.bootstrap_apikey=" + ROOT)) {
      lines.list.clear();
      for (int client = 0; client < 20; client++) {
        try (TestClient stranger =
            connect(server, ClientOptions.DEFAULT.withApiKey("wrong-" + client))) {
          List<CompletableFuture<?>> calls = new ArrayList<>();
          for (int call = 0; call < 200; call++) {
            calls.add(stranger.listQueues().handle((_, _) -> "").toCompletableFuture());
          }
          calls.forEach(CompletableFuture::join);
        }
      }
      awaitLine("unknown or revoked API key");
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }

    // One in a minute, and a slow machine may need more than one.
    assertThat(lines.list)
        .filteredOn(line -> line.getFormattedMessage().contains("API key"))
        .hasSizeBetween(1, 3);
    assertThat(Files.readAllLines(file("audit.log"))).hasSizeBetween(1, 3);
  }

  private void awaitLine(String pattern) {
    Pattern line = Pattern.compile(pattern);
    Conditions.await("a line like " + pattern, PATIENCE, () -> line.matcher(log()).find());
  }

  private String log() {
    try {
      return Files.readString(file("audit.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private VezServer start(String... settings) {
    String[] all = new String[settings.length + 1];
    all[0] = "audit.file=" + file("audit.log");
    System.arraycopy(settings, 0, all, 1, settings.length);
    return VezServer.start(TestConfig.with(folder.resolve("data"), all));
  }

  private static TestClient connect(VezServer server, ClientOptions options) {
    return TestClient.of(new BrokerAddress("localhost", server.port()), options);
  }

  private Path file(String name) {
    return folder.resolve(name);
  }
}
