package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.app.server.StartFailure;
import dev.vez.cli.Invocation;
import dev.vez.client.Consumer;
import dev.vez.client.VezException;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.ExpectErrors;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
final class VezServerIT {

  private static final String BY_TENANT =
      "function on_enqueue(msg) return { fairness_key = msg.headers[\"tenant\"] } end";

  @RegisterExtension final Brokers brokers = new Brokers();

  private Broker broker;
  private TestClient client;

  @BeforeEach
  void start() {
    broker = brokers.start();
    client = broker.client();
  }

  @Test
  void shouldTakeAMessageFromPublishToAckByCommandLine() {
    assertThat(broker.invoke("queue", "list")).isEqualTo(printed("No queues found.\n"));
    assertThat(broker.invoke("queue", "create", "orders", "--on-enqueue", BY_TENANT))
        .isEqualTo(printed("Created queue \"orders\"\n"));
    assertThat(broker.invoke("queue", "create", "orders"))
        .isEqualTo(printed("Nothing changed: queue \"orders\" exists\n"));

    Invocation sent = broker.invoke("publish", "orders", "hello", "--header", "tenant=acme");
    assertThat(sent.code()).isZero();
    String id = sent.out().strip();

    assertThat(broker.invoke("queue", "inspect", "orders"))
        .isEqualTo(
            printed(
                """
                Queue: orders
                  Pending:              1
                  Running:              0
                  Retrying:             0
                  Scheduled:            0
                  Dead letters:         0
                  Workers:              0
                  on_enqueue script:    active

                  SETTING     EFFECTIVE  DECLARED  OVERRIDDEN
                  on-enqueue     1 line    1 line           -

                  TENANT  PENDING  RUNNING  WEIGHT  WAITING FOR
                  acme          1        0       1     its turn

                  on_enqueue script:
                    function on_enqueue(msg) return { fairness_key = msg.headers["tenant"] } end
                """));
    assertThat(broker.invoke("consume", "orders", "--count", "1"))
        .isEqualTo(printed(id + "  tenant=acme  attempts=0\n  tenant: acme\n  hello\n"));
    assertThat(broker.invoke("queue", "list").out().lines().toList())
        .satisfiesExactly(
            head -> assertThat(head).startsWith("NAME"),
            orders -> assertThat(orders).matches("orders +0 +0 +0 +0 +\\d"),
            dead -> assertThat(dead).matches("orders\\.dlq +0 +0 +0 +0 +0"));
    assertThat(broker.invoke("queue", "delete", "orders", "--yes"))
        .isEqualTo(printed("Deleted queue \"orders\"\n"));
    assertThat(broker.invoke("queue", "delete", "orders", "--yes"))
        .isEqualTo(failed("queue \"orders\" does not exist"));
    assertThat(broker.invoke("publish", "orders", "hello"))
        .isEqualTo(failed("queue \"orders\" does not exist"));
    assertThat(broker.invoke("consume", "orders"))
        .isEqualTo(failed("queue \"orders\" does not exist"));
  }

  @Test
  void shouldSayWhatIsWrongWithAScript() {
    Invocation run =
        broker.invoke("queue", "create", "orders", "--on-enqueue", "function on_enqueue(");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).startsWith("Error: settings.on_enqueue: line 1: ");
    assertThat(broker.invoke("queue", "list")).isEqualTo(printed("No queues found.\n"));
  }

  /** A tenant with a long backlog must not hide the others. */
  @Test
  void shouldTryAScriptOnMessagesOfEachTenant() {
    join(client.createQueue(NewQueue.named("orders").withOnEnqueue(BY_TENANT)));
    for (int i = 0; i < 110; i++) {
      join(client.enqueue("orders", Map.of("tenant", "acme"), ByteString.EMPTY));
    }
    join(client.enqueue("orders", Map.of("tenant", "zenith"), ByteString.EMPTY));
    String script =
        """
        function on_enqueue(msg)
          return { fairness_key = msg.headers.tenant == "zenith" and "vip" or "acme" }
        end
        """;

    assertThat(broker.invoke("queue", "set", "orders", "--on-enqueue", script, "--dry-run").out())
        .contains("zenith")
        .endsWith("of 111 messages: 1 would change, 0 failed\n");
  }

  @Test
  void shouldRecognizeGroupsPerQueueAsBrokerSetting() {
    assertThat(broker.invoke("config", "set", "groups.per_queue", "false"))
        .isEqualTo(printed("Set \"groups.per_queue\" = \"false\"\n"));
  }

  @Test
  void shouldKeepConfigurationAndLetScriptsReadIt() {
    String script =
        "function on_enqueue(msg) return { fairness_key = fila.get(\"tenant\") or \"none\" } end";
    join(client.createQueue(NewQueue.named("orders").withOnEnqueue(script)));
    join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
    assertThat(broker.invoke("config", "get", "tenant")).isEqualTo(printed("tenant: (not set)\n"));
    assertThat(broker.invoke("config", "list")).isEqualTo(printed("No config entries found.\n"));

    assertThat(broker.invoke("config", "set", "tenant", "acme"))
        .isEqualTo(
            new Invocation(
                0,
                "Set \"tenant\" = \"acme\"\n",
                "Note: this key is not a broker setting; only scripts can read it\n"));
    join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
    client = broker.start().client();
    join(client.enqueue("orders", Map.of(), ByteString.EMPTY));

    assertThat(broker.invoke("config", "list")).isEqualTo(printed("KEY     VALUE\ntenant  acme\n"));
    assertThat(join(client.queueStats("orders")).getPerKeyStatsList())
        .extracting(tenant -> tenant.getKey() + "=" + tenant.getPendingCount())
        .containsExactlyInAnyOrder("none=1", "acme=2");
  }

  @ParameterizedTest
  @CsvSource({
    "throtle.provider:slow, '10,20', throttle.provider:slow",
    "upgrade.hodl, true, upgrade.hold",
    "idempotancy.window_ms, 5000, idempotency.window_ms",
  })
  void shouldRejectMisspeltSettings(String key, String value, String meant) {
    assertThat(broker.invoke("config", "set", key, value))
        .isEqualTo(failed("key: unknown setting; did you mean \"" + meant + "\"?"));

    assertThat(
            join(client.call(
                    FilaAdminGrpc.getListConfigMethod(), ListConfigRequest.getDefaultInstance()))
                .getEntriesList())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "queue.orders.tier, gold, only scripts can read it",
    "weight.gold, 3, only scripts can read it",
    "queue.max_running, 3, only scripts can read it",
    "throttle.api/v1, '10,20', ''",
    "throttle.provider:slow, '10,20', ''",
    "idempotency.window_ms, 10000, ''",
  })
  void shouldSayWhenASettingHasNoEffect(String key, String value, String note) {
    Invocation set = broker.invoke("config", "set", key, value);

    assertThat(set.code()).isZero();
    assertThat(set.out()).isEqualTo("Set \"" + key + "\" = \"" + value + "\"\n");
    assertThat(set.err()).contains(note).hasLineCount(note.isEmpty() ? 0 : 1);
  }

  @Test
  void shouldNameACommandThatWorksForEachKeyOfASetting() {
    broker.vez("queue create orders");
    String before = broker.vez("export");
    for (String entry :
        List.of(
            "queue.orders.max_attempts 3",
            "queue.orders.fair_by time",
            "queue.orders.max_per_consumer 2",
            "paused.orders true",
            "paused.orders/acme true",
            "concurrency.orders/* 2",
            "concurrency.orders/acme 2",
            "concurrency.llm 2",
            "backlog.orders/* 9",
            "backlog.orders/acme 9",
            "weight.orders/acme 2",
            "throttle.orders/* .5,1e1",
            "throttle.orders/acme 1,1")) {
      String[] parts = entry.split(" ", -1);
      for (String command : suggestedCommands(parts[0], parts[1])) {
        String previous = broker.vez("export");
        broker.vez(command);
        assertThat(broker.vez("export")).as(command).isNotEqualTo(previous);
      }
      suggestedCommands(parts[0], "").forEach(broker::vez);
      assertThat(broker.vez("export")).as(entry).isEqualTo(before);
    }
  }

  @Test
  void shouldTakeAThrottleKeyWithASlashForASharedLimit() {
    broker.vez("queue create orders");
    assertThat(suggestedCommands("throttle.orders/acme", "1,2"))
        .containsExactly(
            "tenant set orders acme --rate 1/s --burst 2",
            "limit set orders/acme --rate 1/s --burst 2");

    join(client.setConfig("throttle.orders/acme", "1, 2"));

    assertThat(broker.vez("config get throttle.orders/acme")).endsWith(": 1, 2\n");
    assertThat(broker.vez("limit list")).contains("orders/acme");
    assertThat(broker.vez("tenant list orders")).doesNotContain("acme");
  }

  private List<String> suggestedCommands(String key, String value) {
    Invocation set = broker.invoke("config", "set", key, value);
    assertThat(set.code()).as(key).isOne();
    assertThat(set.err()).contains("use: vez ");
    return set.err()
        .lines()
        .flatMap(line -> Stream.of(line.split("use: vez ", -1)).skip(1))
        .toList();
  }

  /** Without its dead-letter queue, a queue keeps messages that always fail. */
  @Test
  void shouldSayWhatDeletingADeadLetterQueueMeans() {
    join(client.createQueue(NewQueue.named("orders")));

    Invocation deleted = broker.invoke("queue", "delete", "orders.dlq", "--yes");

    assertThat(deleted.out()).isEqualTo("Deleted queue \"orders.dlq\"\n");
    assertThat(deleted.err())
        .isEqualTo(
            "Note: until you create \"orders.dlq\" again, failed messages of \"orders\" are retried"
                + " indefinitely\n");
  }

  @Test
  void shouldKeepOverridesApartFromDeclarations() {
    broker.invoke(
        "queue", "create", "jobs", "--tenant-concurrency", "8", "--timeout", "5m", "--paused");
    broker.invoke("queue", "set", "jobs", "--tenant-concurrency", "3");
    broker.invoke("tenant", "set", "jobs", "acme", "--weight", "5", "--rate", "30/m");
    broker.invoke("queue", "resume", "jobs");
    assertThat(broker.invoke("queue", "set", "jobs", "--timeout", "1s", "--dry-run").out())
        .containsPattern("\ntimeout +1s +5m +1s\n");

    assertThat(broker.invoke("queue", "show", "jobs").out())
        .containsPattern("\ntimeout +5m +5m +-\n")
        .containsPattern("\ntenant-concurrency +3 +8 +3\n")
        .containsPattern("\npaused +false +true +false\n")
        .containsPattern("\nmax-attempts +20 +- +-\n");
    assertThat(broker.invoke("tenant", "list", "jobs").out())
        .containsPattern("\nacme +false +3 +0.5/s .* 5\n");
    Invocation deployed = broker.invoke("queue", "create", "jobs", "--tenant-concurrency", "9");
    assertThat(deployed.out()).startsWith("Replaced the declared settings");
    assertThat(deployed.err()).contains("hide the declared per_tenant.concurrency");

    broker.invoke("queue", "reset", "jobs", "--tenant-concurrency");
    assertThat(broker.invoke("tenant", "reset", "jobs", "acme", "--all").out())
        .contains("rate", "weight");

    assertThat(broker.invoke("tenant", "show", "jobs", "acme").out())
        .containsPattern("\nconcurrency +9 +- +-\n");
    assertThat(broker.invoke("tenant", "list", "jobs"))
        .isEqualTo(printed("No tenant has its own settings.\n"));
    assertThat(broker.invoke("tenant", "list", "jbos"))
        .isEqualTo(failed("queue \"jbos\" does not exist"));
  }

  @Test
  void shouldShowTheTokensOfSharedLimits() {
    join(client.createQueue(NewQueue.named("orders")));
    assertThat(broker.invoke("config", "set", "throttle.provider:slow", "1, 2.5").code()).isZero();

    assertThat(broker.invoke("limit", "list"))
        .isEqualTo(
            printed(
                """
                LIMIT          PAUSED  CONCURRENCY  RATE  BURST  TOKENS
                provider:slow   false            -   1/s    2.5     2.5
                """));
    assertThat(broker.invoke("config", "set", "throttle.provider:slow", "").code()).isZero();
    assertThat(join(client.queueStats("orders")).getPerThrottleStatsList()).isEmpty();
  }

  @Test
  void shouldKeepQueuesAndMessagesAcrossARestart() {
    join(client.createQueue(NewQueue.named("orders")));
    List<String> sent = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      sent.add(i + " " + join(client.enqueue("orders", Map.of("n", "" + i), ByteString.EMPTY)));
    }
    List<String> received = new ArrayList<>(process("orders", 5));

    client = broker.start().client();

    assertThat(join(client.queueStats("orders")).getDepth()).isEqualTo(15);
    received.addAll(process("orders", 15));
    assertThat(received).isEqualTo(sent);
  }

  @Test
  void shouldDeliverAgainAfterANackAndNotAfterAnAck() {
    join(client.createQueue(NewQueue.named("orders")));
    String id = join(client.enqueue("orders", Map.of(), ByteString.copyFromUtf8("hello")));

    assertThat(consume("orders", 1)).extracting(ReceivedMessage::attempts).containsExactly(0);
    join(client.nack("orders", id, "too hot"));
    assertThat(consume("orders", 1)).extracting(ReceivedMessage::attempts).containsExactly(1);
    join(client.ack("orders", id));

    assertThat(join(client.queueStats("orders")).getDepth()).isZero();
    assertThatThrownBy(() -> join(client.ack("orders", id)))
        .cause()
        .isInstanceOfSatisfying(
            VezException.class,
            failure -> assertThat(failure.code()).isEqualTo(VezException.Code.NOT_FOUND));
  }

  @Test
  void shouldGiveEachTenantItsTurn() {
    join(client.createQueue(NewQueue.named("orders").withOnEnqueue(BY_TENANT)));
    for (String tenant : List.of("a", "a", "a", "a", "b", "c", "b", "c")) {
      join(client.enqueue("orders", Map.of("tenant", tenant), ByteString.EMPTY));
    }

    assertThat(consume("orders", 8))
        .extracting(ReceivedMessage::tenant)
        .containsExactly("a", "b", "c", "a", "b", "c", "a", "a");
  }

  @Test
  void shouldGoByTheAttemptsThatAreConfigured() {
    client = brokers.start("queue.max_attempts=1").client();
    join(client.createQueue(NewQueue.named("orders")));
    join(client.enqueue("orders", Map.of(), ByteString.EMPTY));

    join(client.nack("orders", consume("orders", 1).getFirst().id(), "no luck"));

    assertThat(join(client.queueStats("orders.dlq")).getDepth()).isEqualTo(1);
  }

  @Test
  void shouldEndStreamsWhenItStops() {
    join(client.createQueue(NewQueue.named("orders")));
    join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
    var received = new LinkedBlockingQueue<ReceivedMessage>();
    Consumer consumer =
        client.consume(
            "orders", 1, message -> CompletableFuture.completedStage(received.add(message)));
    take(received);

    broker.server().close();

    assertThatThrownBy(() -> join(consumer.ended()))
        .cause()
        .isInstanceOfSatisfying(
            VezException.class, failure -> assertThat(failure.reason()).isEqualTo("DRAINING"));
  }

  @Test
  void shouldNotStartTwiceOnOneFolder() {
    assertThatThrownBy(() -> brokers.at(broker.dataFolder()).start())
        .isInstanceOf(StartFailure.class)
        .hasMessage(
            "the data folder %s is in use by another server (process %d)",
            broker.dataFolder(), ProcessHandle.current().pid());

    assertThat(join(client.listQueues()).getQueuesList()).isEmpty();
  }

  @Test
  void shouldSayThatThePortIsInUseAndLeaveTheFolderFree() {
    String address = "127.0.0.1:" + broker.port();
    Broker other = brokers.create();

    assertThatThrownBy(() -> other.start("server.listen_addr=" + address))
        .isInstanceOf(StartFailure.class)
        .hasMessage("cannot listen on %s: the address is in use", address);

    brokers.at(other.dataFolder()).start();
  }

  /** Nothing listens at the peer's address. A node that tried to join first would retry forever. */
  @Test
  void shouldSayThatThePortForNodesIsInUseBeforeItJoins() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();

      assertThatThrownBy(() -> brokers.cluster(2).node(2).start("cluster.bind_addr=" + address))
          .isInstanceOf(StartFailure.class)
          .hasMessage("cannot listen for other nodes on %s: the address is in use", address);
    }
  }

  @Test
  void shouldSayThatThereIsNoSuchHost() {
    assertThatThrownBy(() -> brokers.start("server.listen_addr=no-such-host.invalid:1"))
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("no-such-host.invalid");
  }

  @Test
  @ExpectErrors("DamagedStoreException")
  void shouldNotStartOnADamagedStore() throws Exception {
    broker.stop();
    try (Stream<Path> files = Files.walk(broker.dataFolder().resolve("groups"))) {
      for (Path file :
          files.filter(each -> each.getFileName().toString().equals("CURRENT")).toList()) {
        Files.writeString(file, "nonsense");
      }
    }

    assertThatThrownBy(broker::start)
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("group");
  }

  private static Invocation printed(String out) {
    return new Invocation(0, out, "");
  }

  private static Invocation failed(String text) {
    return new Invocation(1, "", "Error: " + text + "\n");
  }

  /** Consumes and acks this many messages. Returns the header {@code n} and the ID of each. */
  private List<String> process(String queue, int count) {
    return client.take(queue, count).stream()
        .map(job -> job.headers().get("n") + " " + job.id())
        .toList();
  }

  /** Consumes this many messages and leaves them leased. */
  private List<ReceivedMessage> consume(String queue, int count) {
    var received = new LinkedBlockingQueue<ReceivedMessage>();
    List<ReceivedMessage> taken = new ArrayList<>();
    try (Consumer _ =
        client.consume(
            queue, count, message -> CompletableFuture.completedStage(received.add(message)))) {
      for (int i = 0; i < count; i++) {
        taken.add(take(received));
      }
    }
    return taken;
  }
}
