package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.vez.client.ClientOptions;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.CreateApiKeyRequest;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** What the audit log records besides administrative calls. */
@Timeout(180)
final class AuditEventsIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  private Broker broker;
  private TestClient root;

  @BeforeEach
  void start() {
    broker = brokers.create().withApiKey().start("audit.file=" + auditFile());
    root = broker.client();
  }

  @Test
  void shouldRecordTheUseOfAnExpiredKey() {
    long expiry = System.currentTimeMillis() + 500;
    CreateApiKeyResponse key =
        join(
            root.call(
                FilaAdminGrpc.getCreateApiKeyMethod(),
                CreateApiKeyRequest.newBuilder().setName("brief").setExpiresAtMs(expiry).build()));
    Conditions.await(() -> System.currentTimeMillis() > expiry);

    try (TestClient late = connect(key.getKey())) {
      assertThatThrownBy(() -> join(late.listQueues())).isInstanceOf(CompletionException.class);
    }

    awaitLine("\"key\":\"" + key.getKeyId() + "\".*expired API key.*UNAUTHENTICATED");
  }

  /** If the key of an admin leaks, the operator must find the keys that were created with it. */
  @Test
  void shouldNameTheIdOfANewKey() {
    CreateApiKeyResponse key = ApiKeys.createSuperadmin(root, "second");

    awaitLine(
        "CreateApiKey.*\"target\":\"second\".*superadmin.*key ID: " + key.getKeyId() + ".*OK");
    assertThat(log()).doesNotContain(key.getKey());
  }

  /** What an intruder tries must not hide behind a harmless call. */
  @Test
  void shouldRecordEachMethodThatACallerTries() {
    CreateApiKeyResponse tenant = ApiKeys.create(root, "tenant");
    try (TestClient client = connect(tenant.getKey())) {
      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(() -> join(client.listQueues())).hasMessageContaining("admin");
      }
      assertThatThrownBy(() -> ApiKeys.createSuperadmin(client, "mine"))
          .hasMessageContaining("admin");
    }
    awaitLine("ListQueues.*PERMISSION_DENIED");
    awaitLine("CreateApiKey.*PERMISSION_DENIED");
  }

  @Test
  void shouldShowTheOldAndTheNewValueOfASetting() {
    for (String value : List.of("10,20", "5,5", "")) {
      join(root.setConfig("throttle.api", value));
    }
    awaitLine("SetConfig.*throttle.api: unset -> 10,20.*OK");
    awaitLine("SetConfig.*throttle.api: 10,20 -> 5,5.*OK");
    awaitLine("SetConfig.*throttle.api: 5,5 -> unset.*OK");
  }

  /** Anyone who reaches the port could otherwise fill the disk. */
  @Test
  void shouldNotListEachCallWithAWrongKey() throws IOException {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.vez");
    logger.addAppender(lines);
    try {
      for (int client = 0; client < 20; client++) {
        try (TestClient stranger = connect("wrong-" + client)) {
          List<CompletableFuture<?>> calls = new ArrayList<>();
          for (int call = 0; call < 200; call++) {
            calls.add(stranger.listQueues().handle((_, _) -> "").toCompletableFuture());
          }
          calls.forEach(CompletableFuture::join);
        }
      }
      awaitLine("unknown or revoked API key");
      broker.stop();
    } finally {
      logger.detachAppender(lines);
    }

    // One in a minute, and a slow machine may need more than one.
    assertThat(lines.list)
        .filteredOn(line -> line.getFormattedMessage().contains("API key"))
        .hasSizeBetween(1, 3);
    assertThat(Files.readAllLines(auditFile())).hasSizeBetween(1, 3);
  }

  private void awaitLine(String pattern) {
    Pattern line = Pattern.compile(pattern);
    Conditions.await("a line like " + pattern, () -> line.matcher(log()).find());
  }

  private String log() {
    return Folders.read(auditFile());
  }

  private TestClient connect(String key) {
    return TestClient.of(broker.address(), ClientOptions.DEFAULT.withApiKey(key));
  }

  private Path auditFile() {
    return brokers.folder().resolve("audit.log");
  }
}
