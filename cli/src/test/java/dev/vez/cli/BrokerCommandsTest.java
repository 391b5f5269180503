package dev.vez.cli;

import static dev.vez.cli.Invocation.printed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import dev.vez.ports.peers.ReservedPorts;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.CancelAllRequest;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeleteQueueRequest;
import dev.vez.protos.vez.v1.ErrorGroup;
import dev.vez.protos.vez.v1.Estimate;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.JobState;
import dev.vez.protos.vez.v1.LaneStatus;
import dev.vez.protos.vez.v1.LimitStatus;
import dev.vez.protos.vez.v1.Limits;
import dev.vez.protos.vez.v1.ListLanesResponse;
import dev.vez.protos.vez.v1.ListQueuesResponse;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.MessageMetadata;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.PauseRequest;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekMessagesResponse;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.PreviewScriptRequest;
import dev.vez.protos.vez.v1.PreviewScriptResponse;
import dev.vez.protos.vez.v1.Problem;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.QueueScript;
import dev.vez.protos.vez.v1.QueueState;
import dev.vez.protos.vez.v1.Rates;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.Repeat;
import dev.vez.protos.vez.v1.Scheduling;
import dev.vez.protos.vez.v1.ScriptPreview;
import dev.vez.protos.vez.v1.ScriptState;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.StopJobRequest;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.WaitReason;
import dev.vez.protos.vez.v1.WaitingTenants;
import dev.vez.protos.vez.v1.Worker;
import io.grpc.Status;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
final class BrokerCommandsTest {

  private static final Failure NO_SUCH_LEASE =
      Failure.newBuilder()
          .setCode(Status.Code.INVALID_ARGUMENT.value())
          .setReason("INVALID_ARGUMENT")
          .setMessage("no such lease")
          .build();

  private static final Target ORDERS = Target.newBuilder().setQueue("orders").build();

  @AutoClose private final CannedBroker broker = new CannedBroker();

  @TempDir private Path folder;

  @Test
  void shouldCreateAQueueWithoutReplacingItsDeclaration() {
    assertThat(vez("queue", "create", "orders")).isEqualTo(printed("Created queue \"orders\"\n"));

    assertThat(broker.requests)
        .containsExactly(DeclareRequest.newBuilder().setTarget(ORDERS).build());
  }

  @Test
  void shouldDeclareSettingsOfEveryType() throws IOException {
    Path script = Files.writeString(folder.resolve("key.lua"), "from a file\n");

    vez(
        ("queue create orders --on-failure inline --visibility-timeout 1500ms --keep-order"
                + " --require-tenant=false --fair-by time --shared-limits llm,customer:{tenant}"
                + " --tenant-concurrency 3 --tenant-rate 30/m --tenant-backlog 5000000000"
                + (" --on-enqueue @" + script))
            .split(" "));

    assertThat(broker.requests)
        .containsExactly(
            DeclareRequest.newBuilder()
                .setTarget(ORDERS)
                .setSettings(
                    Settings.newBuilder()
                        .setOnEnqueue("from a file\n")
                        .setOnFailure("inline")
                        .setVisibilityTimeoutMs(1_500)
                        .setKeepOrder(true)
                        .setRequireTenant(false)
                        .setFairBy("time")
                        .addAllSharedLimits(List.of("llm", "customer:{tenant}"))
                        .setPerTenant(
                            Limits.newBuilder()
                                .setConcurrency(3)
                                .setRate(0.5)
                                .setBacklog(5_000_000_000L)))
                .build());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "queue set q --visibility-timeout 5000 | expected a number and a unit",
        "queue set q --visibility-timeout 5ms  | must be a duration from 1s to 12h, but is 5ms",
        "queue set q --max-attempts many       | must be a whole number from 0 to 999999, but is many",
        "queue set q --max-attempts 4294967297 | must be a whole number from 0 to 999999",
        "queue set q --fair-by size            | must be \"messages\" or \"time\", but is size",
        "queue set q --keep-order yes          | must be true or false, but is yes",
        "queue set q --retry-delays 1s,8d      | must be up to 16 durations of at most 7d",
        "queue set q --retry-delays 1s,10      | expected a number and a unit",
        "queue set q --shared-limits a,,b      | expected up to 16 distinct names",
        "tenant set q acme --weight 0          | must be a whole number from 1 to",
        "limit set llm --rate 5/week           | must be 0, or a number from 0.000001 to",
        "limit set llm --rate 0.01/d           | must be 0, or a number from 0.000001 to",
        "limit set llm --burst 5/s             | must be 0, or a number from 0.000001 to",
      })
  void shouldNameTheOptionAndTheExpectedValue(String line, String problem) {
    String[] words = line.split(" ", -1);

    Invocation run = vez(words);

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).startsWith("Error: " + words[words.length - 2] + ": " + problem);
    assertThat(broker.requests).isEmpty();
  }

  @Test
  void shouldNotTakeTheNameOfAFileForAScript() throws IOException {
    Path file = Files.writeString(folder.resolve("key.lua"), "from a file\n");

    Invocation failed = vez("queue", "create", "orders", "--on-enqueue", file.toString());

    assertThat(failed.code()).isEqualTo(2);
    assertThat(failed.err())
        .contains("--on-enqueue: to read the script from the file, write @" + file);
    assertThat(broker.requests).isEmpty();
  }

  @Test
  void shouldSayThatAScriptIsMissingBeforeItCallsTheBroker() {
    Invocation failed = vez("queue", "create", "orders", "--on-enqueue", "@no-such-file.lua");

    assertThat(failed.code()).isEqualTo(1);
    assertThat(failed.err()).contains("cannot read the script no-such-file.lua");
    assertThat(broker.requests).isEmpty();
  }

  @Test
  void shouldSayThatAScriptIsNoText() throws IOException {
    Path file = Files.write(folder.resolve("key.lua"), new byte[] {(byte) 0xff});

    assertThat(vez("queue", "create", "orders", "--on-enqueue", "@" + file).err())
        .isEqualTo("Error: cannot read the script " + file + ": not UTF-8 text\n");
  }

  @Test
  void shouldShowWhatACommandIsForBeforeTheOptionsOfItsConnection() {
    String help = vez("queue", "create", "--help").out();

    assertThat(help.lines().map(String::strip).filter(line -> line.startsWith("--")))
        .extracting(line -> line.replaceFirst("[\\[= ].*", ""))
        .containsSubsequence("--visibility-timeout", "--on-enqueue", "--paused", "--addr");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "publsh | Unknown command 'publsh'; did you mean publish?",
        "queue lst | Unknown command 'lst'; did you mean list?",
        "redrive orders.dlq --cuont 1 | Unknown option '--cuont'; did you mean --count?",
        "server --port 6000 | Unknown option '--port'",
        "publish orders hello world | Unexpected argument 'world'; quote text that contains spaces",
      })
  void shouldSayWhatMayHaveBeenMeant(String line, String text) {
    Invocation run = Invocation.of(line.split(" "));

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).startsWith("Error: " + text);
  }

  @ParameterizedTest
  @CsvSource({
    "help, --help",
    "help consume, consume --help",
    "help queue create, queue create --help",
    "queue help create, queue create --help",
    "queue help, queue --help",
    "queue -h, queue --help",
    "version, --version",
  })
  void shouldUnderstandEveryWayToAskForHelp(String line, String usual) {
    Invocation help = Invocation.of(line.split(" "));

    assertThat(help).isEqualTo(Invocation.of(usual.split(" ")));
    assertThat(help.code()).isZero();
    assertThat(help.out()).isNotEmpty();
  }

  @Test
  void shouldNotTakeAValueForACallForHelp() {
    assertThat(vez("publish", "orders", "help").out()).isEqualTo("id-1\n");
    assertThat(Invocation.in(Map.of("VEZ_ADDR", broker.address()), "config", "get", "help").code())
        .isZero();
  }

  @Test
  void shouldDeleteAQueueOnlyAfterConfirmation() {
    Invocation unconfirmed = vez("queue", "delete", "orders");
    assertThat(unconfirmed.code()).isEqualTo(2);
    assertThat(unconfirmed.err()).contains("add --yes");
    assertThat(broker.requests).isEmpty();

    assertThat(vez("queue", "delete", "orders", "--yes"))
        .isEqualTo(printed("Deleted queue \"orders\"\n"));

    assertThat(broker.requests)
        .containsExactly(DeleteQueueRequest.newBuilder().setQueue("orders").build());
  }

  @Test
  void shouldRedrive() {
    assertThat(vez("redrive", "orders.dlq"))
        .isEqualTo(printed("Redrive complete: 1 message from \"orders.dlq\"\n"));
    broker.redriven = 2;
    assertThat(vez("redrive", "orders.dlq", "--count", "5"))
        .isEqualTo(printed("Redrive complete: 2 messages from \"orders.dlq\"\n"));

    assertThat(broker.requests)
        .containsExactly(
            RedriveRequest.newBuilder().setDeadLetterQueue("orders.dlq").build(),
            RedriveRequest.newBuilder().setDeadLetterQueue("orders.dlq").setCount(5).build());
  }

  @Test
  void shouldRedriveToAChosenQueue() {
    assertThat(vez("redrive", "failed", "--to", "orders"))
        .isEqualTo(printed("Redrive complete: 1 message from \"failed\"\n"));

    assertThat(broker.requests)
        .containsExactly(
            RedriveRequest.newBuilder()
                .setDeadLetterQueue("failed")
                .setDestination("orders")
                .build());
  }

  @Test
  void shouldSayAsJsonWhatItHasDone() {
    assertThat(vez("queue", "create", "orders", "--output", "json").out())
        .startsWith("{\"hidden\":[]");
    assertThat(vez("queue", "delete", "orders", "--yes", "--output", "json"))
        .isEqualTo(printed("{}\n"));
    assertThat(vez("redrive", "orders.dlq", "--output", "json"))
        .isEqualTo(printed("{\"redriven\":\"1\",\"left\":\"0\"}\n"));
  }

  @Test
  void shouldRedriveOneTenantSlowlyOrOnlyCount() {
    broker.redriven = 3;
    assertThat(vez("redrive", "orders.dlq", "--tenant", "acme", "--rate", "10", "--dry-run"))
        .isEqualTo(printed("Would redrive 3 messages from \"orders.dlq\"\n"));

    assertThat(broker.requests)
        .containsExactly(
            RedriveRequest.newBuilder()
                .setDeadLetterQueue("orders.dlq")
                .setTenant("acme")
                .setRatePerSecond(10)
                .setDryRun(true)
                .build());
  }

  @Test
  void shouldSayThatThereAreNoQueues() {
    assertThat(vez("queue", "list")).isEqualTo(printed("No queues found.\n"));
  }

  @Test
  void shouldListQueues() {
    broker.queues =
        ListQueuesResponse.newBuilder()
            .addQueues(
                QueueInfo.newBuilder()
                    .setName("orders")
                    .setPending(12)
                    .setRunning(3)
                    .setRetrying(5)
                    .setScheduled(4))
            .addQueues(QueueInfo.newBuilder().setName("orders.dlq").setWorkers(2))
            .build();

    assertThat(vez("queue", "list"))
        .isEqualTo(
            printed(
                """
                NAME        PENDING  RUNNING  RETRYING  SCHEDULED  WORKERS
                orders           12        3         5          4        0
                orders.dlq        0        0         0          0        2
                """));
    assertThat(vez("queue", "list", "--output", "json").out())
        .startsWith("{\"queues\":[{\"name\":\"orders\",\"pending\":\"12\",");
  }

  @Test
  void shouldInspectAQueueAsJson() {
    broker.settings = SettingsView.newBuilder().setTarget(ORDERS).build();
    broker.queues =
        ListQueuesResponse.newBuilder()
            .addQueues(QueueInfo.newBuilder().setName("orders"))
            .addQueues(QueueInfo.newBuilder().setName("other"))
            .build();

    assertThat(vez("queue", "inspect", "orders", "--output", "json").out().lines())
        .satisfiesExactly(
            counts -> assertThat(counts).startsWith("{\"name\":\"orders\","),
            settings -> assertThat(settings).startsWith("{\"target\":"),
            tenants -> assertThat(tenants).contains("\"tenants\":[]"));
  }

  @Test
  void shouldShowMessagesOfAQueuePageByPage() {
    Message message =
        Message.newBuilder()
            .setId("id-1")
            .putHeaders("tenant", "acme")
            .setPayload(ByteString.copyFromUtf8("secret"))
            .setMetadata(MessageMetadata.newBuilder().setTenant("acme").setWeight(1).setAttempts(3))
            .build();
    PeekedMessage ready =
        PeekedMessage.newBuilder()
            .setState(MessageState.MESSAGE_STATE_PENDING)
            .setMessage(message)
            .setPayloadBytes(6)
            .build();
    PeekedMessage leased =
        ready.toBuilder()
            .setState(MessageState.MESSAGE_STATE_RUNNING)
            .setMessage(message.toBuilder().setId("id-2"))
            .setRemainingMs(125_000)
            .build();
    broker.peeked.add(
        PeekMessagesResponse.newBuilder().addMessages(ready).setNextPageToken("more").build());
    broker.peeked.add(
        PeekMessagesResponse.newBuilder().addMessages(leased).setNextPageToken("more").build());

    Invocation shown = vez("queue", "peek", "orders", "--tenant", "acme", "--limit", "2");

    assertThat(shown.code()).isZero();
    assertThat(shown.out())
        .matches(
            """
            id-1  tenant=acme  attempts=3  pending  age=\\d+d  size=6
              tenant: acme
            id-2  tenant=acme  attempts=3  running  age=\\d+d  size=6
              tenant: acme
            """);
    PeekMessagesRequest first =
        PeekMessagesRequest.newBuilder().setQueue("orders").setTenant("acme").setLimit(2).build();
    assertThat(broker.requests)
        .containsExactly(first, first.toBuilder().setLimit(1).setPageToken("more").build());
  }

  @Test
  void shouldShowPayloadsAndSelectStatesOnRequest() {
    broker.peeked.add(
        PeekMessagesResponse.newBuilder()
            .addMessages(
                PeekedMessage.newBuilder()
                    .setState(MessageState.MESSAGE_STATE_SCHEDULED)
                    .setMessage(Message.newBuilder().setPayload(ByteString.copyFromUtf8("text"))))
            .build());

    assertThat(vez("queue", "peek", "orders", "--state", "scheduled", "--payload").out())
        .contains("scheduled")
        .contains("  text\n");
    assertThat(vez("queue", "peek", "orders", "--output", "json").out())
        .contains("\"state\":\"MESSAGE_STATE_SCHEDULED\"", "\"payload\":\"dGV4dA==\"");
    assertThat(vez("queue", "peek", "orders", "--state", "lost").code()).isEqualTo(2);
    assertThat(broker.requests.getFirst())
        .isEqualTo(
            PeekMessagesRequest.newBuilder()
                .setQueue("orders")
                .setState(MessageState.MESSAGE_STATE_SCHEDULED)
                .setLimit(20)
                .setPayloads(true)
                .build());
  }

  @Test
  void shouldChangeOnlyWhatIsGiven() throws IOException {
    Path script = Files.writeString(folder.resolve("key.lua"), "from a file\n");

    assertThat(vez("queue", "set", "orders", "--on-enqueue", "@" + script))
        .isEqualTo(printed("Updated queue \"orders\"\n"));
    vez("queue", "set", "orders", "--on-failure", "", "--max-attempts", "0");

    assertThat(broker.requests)
        .containsExactly(
            override(ORDERS)
                .setSettings(Settings.newBuilder().setOnEnqueue("from a file\n"))
                .build(),
            override(ORDERS)
                .setSettings(Settings.newBuilder().setOnFailure("").setMaxAttempts(0))
                .build());
    assertThat(vez("queue", "set", "orders").err()).contains("Nothing to change");
    assertThat(vez("queue", "set", "orders", "--max-per-consumer", "0").code()).isEqualTo(2);
  }

  @Test
  void shouldCompareWhatAScriptWouldDecide() {
    Scheduling present = Scheduling.newBuilder().setTenant("all").setWeight(1).build();
    broker.previews =
        PreviewScriptResponse.newBuilder()
            .addPreviews(
                ScriptPreview.newBuilder()
                    .setMessageId("id-1")
                    .setPresent(present)
                    .setNext(
                        present.toBuilder().setTenant("acme").addSharedLimits("api").addAmounts(1)))
            .addPreviews(
                ScriptPreview.newBuilder()
                    .setMessageId("id-3")
                    .setPresent(present.toBuilder().addSharedLimits("llm").addAmounts(1))
                    .setNext(present.toBuilder().addSharedLimits("llm").addAmounts(950)))
            .addPreviews(
                ScriptPreview.newBuilder()
                    .setMessageId("id-2")
                    .setPresent(present)
                    .setError("no tenant"))
            .setDepth(3_010)
            .build();

    assertThat(vez("queue", "set", "orders", "--on-enqueue", "source", "--dry-run"))
        .isEqualTo(
            printed(
                """
                MESSAGE  TENANT            WEIGHT  SHARED LIMITS
                id-1     all -> acme       1       - -> api
                id-3     all               1       llm -> llm=950
                id-2     error: no tenant
                Tried the script on 3 of 3010 messages: 2 would change, 1 failed
                """));
    assertThat(broker.requests)
        .containsExactly(
            override(ORDERS)
                .setSettings(Settings.newBuilder().setOnEnqueue("source"))
                .setDryRun(true)
                .build(),
            PreviewScriptRequest.newBuilder()
                .setQueue("orders")
                .setOnEnqueueScript("source")
                .build());
    assertThat(vez("queue", "set", "orders", "--dry-run").code()).isEqualTo(2);
  }

  @Test
  void shouldPurgeOnlyAfterConfirmation() {
    broker.redriven = 3;

    Invocation unconfirmed = vez("queue", "purge", "orders");
    assertThat(unconfirmed.code()).isEqualTo(2);
    assertThat(unconfirmed.err()).contains("including those that are scheduled", "add --yes");
    assertThat(vez("queue", "purge", "orders", "--yes", "--older-than", "7").err())
        .contains("such as 15m");
    assertThat(broker.requests).isEmpty();

    assertThat(vez("queue", "purge", "orders", "--yes", "--tenant", "acme", "--older-than", "2h"))
        .isEqualTo(printed("Deleted 3 messages of queue \"orders\"\n"));
    assertThat(broker.requests)
        .containsExactly(
            PurgeMessagesRequest.newBuilder()
                .setQueue("orders")
                .setTenant("acme")
                .setOlderThanMs(7_200_000)
                .build());
  }

  @Test
  void shouldExplainWhyATenantWaits() {
    broker.explanation =
        ExplainResponse.newBuilder()
            .setState(QueueState.QUEUE_STATE_DELIVERING)
            .setWorkers(2)
            .addTenants(
                TenantStatus.newBuilder()
                    .setTenant("acme")
                    .setPending(812)
                    .setRunning(8)
                    .setConcurrencyLimit(8)
                    .setReason(WaitReason.WAIT_REASON_TENANT_CONCURRENCY))
            .build();
    broker.peeked.add(
        PeekMessagesResponse.newBuilder()
            .addMessages(heldBy("m1", "billing", 8_000))
            .addMessages(heldBy("m2", "", 190_000))
            .addMessages(PeekedMessage.newBuilder().setMessage(Message.newBuilder().setId("m3")))
            .build());

    assertThat(vez("explain", "jobs", "acme"))
        .isEqualTo(
            printed(
                """
                acme: 812 pending, 8 running.
                Waiting for its concurrency limit (8 of 8 running).
                  m2: 10.0.0.7:51234 (grpc-java) for 3m
                  m1: 10.0.0.7:51234 (billing, grpc-java) for 8s
                """));
    assertThat(vez("explain", "jobs", "acme", "--output", "json").out())
        .startsWith("{\"state\":\"QUEUE_STATE_DELIVERING\",\"workers\":2,")
        .contains("\"reason\":\"WAIT_REASON_TENANT_CONCURRENCY\"");
    assertThat(broker.requests)
        .contains(ExplainRequest.newBuilder().setQueue("jobs").setTenant("acme").build());
  }

  private static PeekedMessage heldBy(String id, String apiKey, long leasedForMillis) {
    return PeekedMessage.newBuilder()
        .setMessage(Message.newBuilder().setId(id))
        .setWorker(
            Worker.newBuilder()
                .setAddress("10.0.0.7:51234")
                .setApiKey(apiKey)
                .setClient("grpc-java")
                .setRunningMs(leasedForMillis))
        .build();
  }

  @Test
  void shouldShowWhoWaitsLongestAndWhoUsesTheWorkers() {
    broker.explanation =
        ExplainResponse.newBuilder()
            .setState(QueueState.QUEUE_STATE_WORKERS_BUSY)
            .setWorkers(4)
            .setPending(3_012)
            .setRunning(4)
            .setLongestWaitMs(250_000)
            .setDeadLetters(2)
            .setWorkersWanted(16)
            .setOldestRunningMs(190_000)
            .setRates(
                Rates.newBuilder()
                    .setPublishedPerSecond(0.5)
                    .setSucceededPerSecond(12.3)
                    .setFailedPerSecond(2)
                    .setBacklogChangePerSecond(-12)
                    .setEmptyIn(Estimate.newBuilder().setEarliestMs(180_000).setLatestMs(330_000)))
            .addProblems(
                Problem.newBuilder()
                    .setCritical(true)
                    .setSummary("40 of the last 64 attempts failed")
                    .setDurationMs(30_000))
            .addErrors(
                ErrorGroup.newBuilder()
                    .setExample("no user\n7")
                    .setCount(40)
                    .setFirstAgoMs(45_000)
                    .setLastAgoMs(1_000))
            .addWaiting(
                WaitingTenants.newBuilder().setReason(WaitReason.WAIT_REASON_TURN).setTenants(120))
            .addTenants(
                TenantStatus.newBuilder()
                    .setTenant("small")
                    .setPending(12)
                    .setWaitedMs(250_000)
                    .setWorkerShare(0)
                    .setReason(WaitReason.WAIT_REASON_TURN))
            .addTenants(
                TenantStatus.newBuilder()
                    .setTenant("big")
                    .setPending(3_000)
                    .setRunning(4)
                    .setWaitedMs(9_000)
                    .setLastStartIn(
                        Estimate.newBuilder().setEarliestMs(50_000).setLatestMs(300_000))
                    .setReason(WaitReason.WAIT_REASON_TENANT_CONCURRENCY))
            .build();

    assertThat(vez("top", "jobs", "--once"))
        .isEqualTo(
            printed(
                """
                jobs: 3012 pending, 4 running (the oldest for 3m), 16 workers wanted
                Longest wait 4m, 4 workers connected, 2 dead letters
                Per second: 0.50 published, 12 succeeded, 2.00 failed. The backlog will be empty in 3m to 5m.
                Problem: 40 of the last 64 attempts failed (for 30s).
                Error (40 in 45s, last 1s ago): no user?7
                No deliveries: 4 workers are connected, but none is accepting more messages.

                  TENANT  WORKER TIME  PENDING  RUNNING  LONGEST WAIT  TIME TO DRAIN            WAITING FOR
                  small            0%       12        0            4m              ?               its turn
                  big               ?     3000        4            9s      50s to 5m  its concurrency limit
                  and 118 more
                """));
    assertThat(broker.requests)
        .contains(ExplainRequest.newBuilder().setQueue("jobs").setLongestWaitFirst(true).build());
  }

  @Test
  void shouldExplainWhyAQueueDeliversNothing() {
    broker.explanation =
        ExplainResponse.newBuilder()
            .setState(QueueState.QUEUE_STATE_WORKERS_BUSY)
            .setWorkers(12)
            .addWaiting(
                WaitingTenants.newBuilder().setReason(WaitReason.WAIT_REASON_TURN).setTenants(212))
            .addWaiting(
                WaitingTenants.newBuilder()
                    .setReason(WaitReason.WAIT_REASON_TENANT_CONCURRENCY)
                    .setTenants(3))
            .addWaiting(
                WaitingTenants.newBuilder()
                    .setReason(WaitReason.WAIT_REASON_SHARED_LIMIT_RATE)
                    .setSharedLimit("llm")
                    .setLimit(LimitStatus.newBuilder().setTokens(-340))
                    .setTenants(9_871))
            .addWaiting(
                WaitingTenants.newBuilder()
                    .setReason(WaitReason.WAIT_REASON_SHARED_LIMIT_CONCURRENCY)
                    .setSharedLimit("smtp")
                    .setLimit(LimitStatus.newBuilder().setRunning(4).setConcurrencyLimit(4))
                    .setTenants(2))
            .build();

    assertThat(vez("explain", "jobs"))
        .isEqualTo(
            printed(
                """
                No deliveries: 12 workers are connected, but none is accepting more messages.
                0 pending, 0 running, 0 workers wanted.
                Per second: 0 published, 0 succeeded, 0 failed.
                  WAITING FOR                          TENANTS
                  its turn                                 212
                  its own limit, or its pause to end         3
                  a token of llm (340 in debt)            9871
                  a slot of smtp (4 of 4 running)            2
                """));
  }

  @Test
  void shouldShowWhichTenantsHaveTheMostMessages() {
    ExplainResponse.Builder explanation =
        ExplainResponse.newBuilder()
            .setState(QueueState.QUEUE_STATE_DELIVERING)
            .setWorkers(1)
            .addWaiting(
                WaitingTenants.newBuilder().setReason(WaitReason.WAIT_REASON_TURN).setTenants(7));
    for (long pending : List.of(3, 1, 4, 0, 5_000, 9, 2)) {
      explanation.addTenants(
          TenantStatus.newBuilder().setTenant("tenant-" + pending).setPending(pending));
    }
    broker.explanation = explanation.build();

    assertThat(vez("explain", "jobs"))
        .isEqualTo(
            printed(
                """
                Ready to deliver: 1 worker is connected.
                0 pending, 0 running, 0 workers wanted.
                Per second: 0 published, 0 succeeded, 0 failed.
                  WAITING FOR   TENANTS
                  its turn            7
                  LONGEST BACKLOGS   PENDING
                  tenant-5000           5000
                  tenant-9                 9
                  tenant-4                 4
                  tenant-3                 3
                  tenant-2                 2
                """));
  }

  @Test
  void shouldPauseAndResumeEveryKindOfTarget() {
    assertThat(vez("queue", "pause", "orders")).isEqualTo(printed("Paused queue \"orders\"\n"));
    assertThat(vez("tenant", "resume", "orders", "acme"))
        .isEqualTo(printed("Resumed tenant \"acme\" of queue \"orders\"\n"));
    assertThat(vez("limit", "pause", "llm")).isEqualTo(printed("Paused shared limit \"llm\"\n"));

    Settings paused = Settings.newBuilder().setPaused(true).build();
    assertThat(broker.requests)
        .containsExactly(
            override(ORDERS).setSettings(paused).build(),
            override(ORDERS.toBuilder().setTenant("acme").build()).addClear("paused").build(),
            override(Target.newBuilder().setLimit("llm").build()).setSettings(paused).build());
  }

  @Test
  void shouldPauseResumeAndPurgeALane() {
    assertThat(vez("tenant", "pause", "orders", "acme", "--for", "10m").err())
        .contains("--for requires --lane");
    assertThat(vez("tenant", "pause", "orders", "acme", "--lane", "a", "--for", "8d").code())
        .isEqualTo(2);
    assertThat(vez("queue", "purge", "orders", "--yes", "--lane", "a").err())
        .contains("--lane requires a lane name and --tenant");
    assertThat(broker.requests).isEmpty();

    assertThat(vez("tenant", "pause", "orders", "acme", "--lane", "a", "--for", "10m"))
        .isEqualTo(printed("Paused lane \"a\" of tenant \"acme\" of queue \"orders\" for 10m\n"));
    assertThat(vez("tenant", "resume", "orders", "acme", "--lane", "a").code()).isZero();
    assertThat(vez("queue", "purge", "orders", "--yes", "--tenant", "acme", "--lane", "a").code())
        .isZero();

    PauseRequest resume =
        PauseRequest.newBuilder().setQueue("orders").setTenant("acme").setLane("a").build();
    assertThat(broker.requests)
        .containsExactly(
            resume.toBuilder().setDurationMs(600_000).build(),
            resume,
            PurgeMessagesRequest.newBuilder()
                .setQueue("orders")
                .setTenant("acme")
                .setLane("a")
                .build());
  }

  @Test
  void shouldExplainTheLanesOfATenant() {
    broker.lanes =
        ListLanesResponse.newBuilder()
            .setTotal(25)
            .addLanes(
                LaneStatus.newBuilder()
                    .setLane("billing")
                    .setPending(88)
                    .setWaitedMs(5_000)
                    .setReason(WaitReason.WAIT_REASON_LANE_PAUSED)
                    .setWaitMs(600))
            .addLanes(
                LaneStatus.newBuilder()
                    .setLane("declined")
                    .setReason(WaitReason.WAIT_REASON_LANE_PAUSED)
                    .setBlocked(true))
            .build();

    assertThat(vez("explain", "orders", "acme").out())
        .containsPattern("billing +88 +0 +5s +.*pause.*, in 600 ms")
        .containsPattern("declined .* attempt 1 of its first message")
        .contains("23 more lanes");
  }

  @Test
  void shouldRevealAnInheritedPauseAndNotOverrideIt() {
    Settings paused = Settings.newBuilder().setPaused(true).build();
    broker.overridden = SettingsView.newBuilder().setEffective(paused).build();
    broker.settings = broker.overridden;

    assertThat(vez("tenant", "resume", "orders", "acme").err())
        .isEqualTo("Note: deliveries will not resume while the queue \"orders\" is paused\n");
    assertThat(broker.requests).hasSize(1);
    assertThat(vez("limit", "show", "llm:a:b").err()).contains("the prefix \"llm:*\" is paused");

    broker.settings = broker.overridden.toBuilder().setOverridden(paused).build();
    assertThat(vez("limit", "show", "llm:a:b").err()).isEmpty();
  }

  @Test
  void shouldShowScriptsAndWhetherTheyWork() {
    broker.settings =
        SettingsView.newBuilder()
            .setEffective(
                Settings.newBuilder()
                    .setOnEnqueue("-- a\n\treturn '\u001b'")
                    .setOnFailure("-- b\n"))
            .addScripts(
                QueueScript.newBuilder()
                    .setFunction("on_enqueue")
                    .setState(ScriptState.SCRIPT_STATE_BROKEN)
                    .setReason("line 3: took too long"))
            .addScripts(
                QueueScript.newBuilder()
                    .setFunction("on_failure")
                    .setState(ScriptState.SCRIPT_STATE_ACTIVE))
            .build();

    assertThat(vez("queue", "inspect", "orders").out())
        .contains("  on_enqueue script:    broken: line 3: took too long\n")
        .contains("\n  on_failure script:    active\n")
        .endsWith(
            """

              on_enqueue script:
                -- a
                \treturn '?'

              on_failure script:
                -- b
            """);
  }

  @Test
  void shouldPublishTextWithHeaders() {
    assertThat(vez("publish", "orders", "hällo", "--header", "a=1", "--header", "b=x=y"))
        .isEqualTo(printed("id-1\n"));

    assertThat(broker.requests)
        .containsExactly(
            NewMessage.newBuilder()
                .setHandle(true)
                .putHeaders("a", "1")
                .putHeaders("b", "x=y")
                .setPayload(ByteString.copyFromUtf8("hällo"))
                .build());
  }

  @Test
  void shouldPublishWithATenantAndLimits() {
    vez("publish", "orders", "", "--tenant", "acme", "--limit", "llm:tokens=950", "--ttl", "0");

    assertThat(broker.requests)
        .containsExactly(
            NewMessage.newBuilder()
                .setHandle(true)
                .setTenant("acme")
                .putLimits("llm:tokens", 950)
                .setTtlMs(0)
                .build());
  }

  @Test
  void shouldAcceptAQuoteInAHeaderWithoutAWarning() {
    vez("publish", "orders", "text", "--header", "size=5\" wide");

    assertThat(broker.requests)
        .first()
        .extracting(message -> ((NewMessage) message).getHeadersOrThrow("size"))
        .isEqualTo("5\" wide");
    // picocli prints its warnings to the standard error that it has found at its start.
    assertThat(CommandLine.tracer().isWarn()).isFalse();
  }

  @Test
  void shouldPublishAFileAsItIs() throws IOException {
    byte[] bytes = {0, -1, 10, 13};
    Path file = Files.write(folder.resolve("payload"), bytes);

    vez("publish", "orders", "--file", file.toString());

    assertThat(broker.requests)
        .containsExactly(
            NewMessage.newBuilder().setHandle(true).setPayload(ByteString.copyFrom(bytes)).build());
  }

  @Test
  void shouldPublishManyCopies() {
    Invocation run = vez("publish", "orders", "hello", "--count", "600", "--output", "json");

    assertThat(run.out().lines()).hasSize(600).allMatch(line -> line.startsWith("{\"message_id\""));
    assertThat(broker.requests)
        .hasSize(600)
        .noneMatch(message -> ((NewMessage) message).getHandle());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--count 2 --handle", "--idempotency-key k --keep 1m"})
  void shouldAskForAHandle(String options) {
    assertThat(vez(("publish orders text " + options).split(" ")).code()).isZero();

    assertThat(broker.requests).isNotEmpty().allMatch(each -> ((NewMessage) each).getHandle());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "batch release mail import-7",
        "message delete mail id-1",
        "queue purge mail",
        "queue delete mail"
      })
  void shouldSayFirstThatMembersAreCancelled(String line) {
    assertThat(vez(line.split(" ")).err()).containsPattern("(?i)cancel.* members.*add --yes");
    assertThat(broker.requests).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"no-such-file, no such file", "., Is a directory"})
  void shouldSayWhichFileCannotBeReadAndWhy(String file, String reason) {
    Invocation run = vez("publish", "orders", "--file", file);

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err())
        .isEqualTo("Error: cannot read the payload from " + file + ": " + reason + "\n");
    assertThat(broker.requests).isEmpty();
  }

  @Test
  void shouldPrintAndAckMessages() {
    broker.deliveries.add(
        message("id-a", "hello\nworld")
            .putHeaders("tenant", "acme")
            .putHeaders("evil", "\u001b[31m")
            .putHeaders("looks-like-acme", "\u202eemca\u2066\u200b\u061c\udb40\udc41")
            .build());
    broker.deliveries.add(
        message("id-b", "").setPayload(ByteString.copyFrom(new byte[] {0, 1})).build());
    broker.deliveries.add(message("id-c", "").build());

    assertThat(vez("consume", "orders", "--count", "3"))
        .isEqualTo(
            printed(
                """
                id-a  tenant=acme  attempts=1
                  evil: ?[31m
                  looks-like-acme: ?emca????
                  tenant: acme
                  hello
                  world
                id-b  tenant=acme  attempts=1
                  base64:AAE=
                id-c  tenant=acme  attempts=1
                  (no payload)
                """));
    assertThat(broker.requests)
        .endsWith(
            settlement().addAllAcks(List.of(lease("id-a"), lease("id-b"), lease("id-c"))).build());
  }

  @Test
  void shouldPrintMessagesAsJson() {
    broker.deliveries.add(message("id-a", "say \"hi\"\u0007").build());
    broker.deliveries.add(message("id-b", "tab\t").putHeaders("a", "b").build());

    List<String> lines =
        vez("--output", "json", "consume", "orders", "--count", "2").out().lines().toList();

    assertThat(lines)
        .containsExactly(
            "{\"id\":\"id-a\",\"queue\":\"orders\",\"tenant\":\"acme\",\"weight\":2,"
                + "\"shared_limits\":[],\"attempts\":1,\"published_at\":\"1970-01-01T00:00:00Z\","
                + "\"leased_at\":\"1970-01-01T00:00:00Z\",\"headers\":{},"
                + "\"payload_base64\":\"c2F5ICJoaSIH\"}",
            "{\"id\":\"id-b\",\"queue\":\"orders\",\"tenant\":\"acme\",\"weight\":2,"
                + "\"shared_limits\":[],\"attempts\":1,\"published_at\":\"1970-01-01T00:00:00Z\","
                + "\"leased_at\":\"1970-01-01T00:00:00Z\",\"headers\":{\"a\":\"b\"},"
                + "\"payload\":\"tab\\t\"}");
  }

  @Test
  void shouldNotTakeMoreMessagesThanAskedFor() {
    broker.deliveries.add(message("id-a", "a").build());
    broker.deliveries.add(message("id-b", "b").build());

    assertThat(vez("consume", "orders", "--count", "1").out()).contains("id-a").doesNotContain("b");
    assertThat(broker.deliveries).hasSize(1);
    assertThat(broker.requests).endsWith(settlement().addAcks(lease("id-a")).build()).hasSize(2);
  }

  @Test
  void shouldNackMessagesOrGiveThemBack() {
    broker.deliveries.add(message("id-a", "a").build());
    broker.deliveries.add(message("id-b", "b").build());

    vez("consume", "orders", "--count", "1", "--nack", "--error", "too hot");
    vez("consume", "orders", "--timeout", "100ms", "--no-ack");

    assertThat(broker.requests)
        .filteredOn(SettleRequest.class::isInstance)
        .containsExactly(
            settlement()
                .addNacks(Nack.newBuilder().setLeaseId(lease("id-a")).setError("too hot"))
                .build(),
            settlement().addReleases(lease("id-b")).build());
  }

  @Test
  void shouldReleaseMessagesThatItCannotPrint() {
    broker.deliveries.add(message("id-a", "a").build());
    PrintWriter closed = new PrintWriter(new StringWriter());
    closed.close();

    int code =
        VezCommand.run(Map.of("VEZ_ADDR", broker.address()), closed, closed, "consume", "orders");

    assertThat(code).isZero();
    assertThat(broker.requests)
        .endsWith(settlement().addReleases(lease("id-a")).build())
        .hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "publish mail text --name n",
        "publish mail --name=n text",
        "batch open mail text --name n"
      })
  void shouldExplainWhatToUseInsteadOfAName(String line) {
    assertThat(vez(line.split(" ")).err()).contains("--unique-key", "--type");
    assertThat(broker.requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"JOB_STATE_RUNNING", "JOB_STATE_WAITING_FOR_BATCH"})
  void shouldWaitForResultInSeveralCalls(JobState unfinished) {
    LookupResponse.Builder job = LookupResponse.newBuilder().setMessageId("id-1");
    broker.lookups.add(job.setState(unfinished).build());
    broker.lookups.add(
        job.setState(JobState.JOB_STATE_SUCCEEDED)
            .setResult(ByteString.copyFromUtf8("42"))
            .build());

    assertThat(vez("lookup", "llm", "doc", "--tenant", "acme", "--wait", "25s"))
        .isEqualTo(printed("State:    succeeded\nID:       id-1\nResult:   42\n"));
    LookupRequest.Builder request =
        LookupRequest.newBuilder().setQueue("llm").setTenant("acme").setUniqueKey("doc");
    assertThat(broker.requests)
        .containsExactly(request.setWaitMs(20_000).build(), request.setWaitMs(5_000).build());
  }

  @Test
  void shouldPublishScheduleAndKeptJob() {
    vez(
        "publish",
        "reports",
        "{}",
        "--unique-key",
        "n",
        "--cron",
        "0 2 * * *",
        "--zone",
        "Asia/Tokyo");
    vez("publish", "reports", "{}", "--unique-key", "n", "--every", "15m");
    vez("publish", "reports", "{}", "--unique-key", "n", "--keep", "1h");

    assertThat(broker.requests)
        .map(NewMessage.class::cast)
        .extracting(it -> it.getRepeat(), it -> it.getKeepMs())
        .containsExactly(
            tuple(Repeat.newBuilder().setCron("0 2 * * *").setZone("Asia/Tokyo").build(), 0L),
            tuple(Repeat.newBuilder().setEveryMs(900_000).build(), 0L),
            tuple(Repeat.getDefaultInstance(), 3_600_000L));
  }

  @Test
  void shouldShowSchedule() {
    broker.lookups.add(
        LookupResponse.newBuilder()
            .setState(JobState.JOB_STATE_RECURRING)
            .setRepeat(Repeat.newBuilder().setCron("0 2 * * *").setZone("Europe/Berlin"))
            .setNextRunMs(3_600_000)
            .setSkippedRuns(2)
            .build());

    assertThat(vez("lookup", "reports", "nightly").out())
        .contains(
            "recurring at \"0 2 * * *\" in Europe/Berlin",
            "Next run: 1970-01-01T01:00:00Z",
            "Last run: none",
            "Skipped:  2");
  }

  @Test
  void shouldShowTheExactIntervalOfASchedule() {
    broker.lookups.add(
        LookupResponse.newBuilder()
            .setState(JobState.JOB_STATE_RECURRING)
            .setRepeat(Repeat.newBuilder().setEveryMs(150 * 60_000))
            .build());

    assertThat(vez("lookup", "reports", "often").out()).contains("recurring every 150m");
  }

  @Test
  void shouldStopAllRunningJobsOfATenant() {
    assertThat(vez("stop", "mail", "--all").err())
        .contains("either an ID, or a --tenant and --all");
    PeekMessagesResponse.Builder running = PeekMessagesResponse.newBuilder();
    running.addMessagesBuilder().getMessageBuilder().setId("id-1");
    running.addMessagesBuilder().getMessageBuilder().setId("id-2");
    broker.peeked.add(running.build());

    assertThat(vez("stop", "mail", "--tenant", "acme", "--all"))
        .isEqualTo(printed("Told job id-1 to stop\nTold job id-2 to stop\n"));
    assertThat(broker.requests.iterator().next())
        .isInstanceOfSatisfying(
            PeekMessagesRequest.class, peek -> assertThat(peek.getTenant()).isEqualTo("acme"));
  }

  @Test
  void shouldCancelMessagesAndStopJobs() {
    assertThat(vez("cancel", "mail", "--tenant", "acme", "--all").err()).contains("add --yes");
    assertThat(vez("cancel", "mail", "--tenant", "acme", "--all", "--yes"))
        .isEqualTo(printed("Cancelled 1 message of tenant \"acme\" in queue \"mail\"\n"));
    assertThat(vez("cancel", "mail", "invoice", "--tenant", "acme"))
        .isEqualTo(printed("Running: \"invoice\" is told to stop\n"));
    assertThat(vez("stop", "mail", "id-1", "--drop")).isEqualTo(printed("Told job id-1 to stop\n"));

    assertThat(broker.requests)
        .containsExactly(
            CancelAllRequest.newBuilder().setQueue("mail").setTenant("acme").build(),
            CancelRequest.newBuilder()
                .setQueue("mail")
                .setTenant("acme")
                .addUniqueKeys("invoice")
                .build(),
            StopJobRequest.newBuilder()
                .setQueue("mail")
                .setMessageId("id-1")
                .setDrop(true)
                .build());
  }

  @ParameterizedTest
  @CsvSource({
    "SETTLE_STATUS_LEASE_LOST, the message has been delivered again",
    "SETTLE_STATUS_NOT_FOUND, 'the message will be delivered again, unless it is already settled'"
  })
  void shouldTellWhatBecomesOfAMessageWhoseLeaseHadEnded(SettleStatus settled, String fate) {
    broker.deliveries.add(message("id-a", "a").build());
    broker.settled = settled;

    Invocation run = vez("consume", "orders", "--count", "1");

    assertThat(run.code()).isZero();
    assertThat(run.out()).startsWith("id-a");
    assertThat(run.err())
        .isEqualTo(
            "Warning: the lease of id-a expired before the message was acked: " + fate + "\n");
  }

  @ParameterizedTest
  @CsvSource({"SETTLE_STATUS_SETTLED, id-a", "SETTLE_STATUS_LEASE_LOST, id-b"})
  void shouldPrintALateDeliveryOnlyIfItsLeaseIsConfirmed(SettleStatus extension, String printed) {
    broker.deliveries.add(message("id-a", "a").build());
    broker.deliveries.add(message("id-b", "b").build());
    broker.late = List.of("id-a");
    broker.settled = extension;

    Invocation run = vez("consume", "orders", "--count", "1");

    assertThat(run.out()).startsWith(printed);
  }

  @Test
  void shouldFailWhereItCannotSettle() {
    broker.deliveries.add(message("id-a", "a").build());
    broker.settleFailure = NO_SUCH_LEASE;

    Invocation run = vez("consume", "orders");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out()).startsWith("id-a");
    assertThat(run.err()).isEqualTo("Error: no such lease\n");
  }

  @Test
  void shouldFailWhereItCannotSettleTheLastOfThoseAskedFor() {
    broker.deliveries.add(message("id-a", "a").build());
    broker.settleFailure = NO_SUCH_LEASE;

    Invocation run = vez("consume", "orders", "--count", "1");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).isEqualTo("Error: no such lease\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--ack", "--nack", "--no-ack"})
  void shouldContinueAfterTheBrokerWasRestarted(String settling) {
    broker.deliveries.add(message("id-a", "a").build());
    broker.unavailable.set(1);

    Invocation run = vez("consume", "orders", "--count", "1", settling);

    assertThat(run.out()).startsWith("id-a");
    assertThat(run.err())
        .matches("Warning: .*restarting; reconnecting\nReconnected to " + broker.address() + "\n");
  }

  @Test
  void shouldTellWhyConsumingEnds() {
    broker.failure = Status.NOT_FOUND.withDescription("queue \"orders\" does not exist");

    assertThat(vez("consume", "orders"))
        .isEqualTo(new Invocation(1, "", "Error: queue \"orders\" does not exist\n"));
  }

  @Test
  void shouldTellWhatTheBrokerSays() {
    broker.failure = Status.RESOURCE_EXHAUSTED.withDescription("too many queues");
    assertThat(vez("queue", "create", "orders"))
        .isEqualTo(new Invocation(1, "", "Error: too many queues\n"));

    broker.failure = Status.UNIMPLEMENTED;
    assertThat(vez("queue", "create", "orders"))
        .isEqualTo(
            new Invocation(
                1,
                "",
                "Error: the broker at "
                    + broker.address()
                    + " does not support this call; cluster commands require cluster.enabled, and other commands may need a newer broker\n"));
  }

  @Test
  void shouldSayInOneLineThatNoBrokerAnswers() {
    String address = "http://localhost:" + ReservedPorts.reserve();

    assertThat(Invocation.of("queue", "list", "--addr", address))
        .isEqualTo(new Invocation(1, "", noBroker(address)));
  }

  @Test
  void shouldGiveUpAListenerThatStaysSilent() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "http://localhost:" + silent.getLocalPort();

      Invocation run = Invocation.of("queue", "list", "--addr", address, "--request-timeout=1s");

      assertThat(run.code()).isEqualTo(1);
      assertThat(run.err())
          .startsWith("Error: cannot connect to the broker at " + address)
          .contains("no answer within 1s", "--request-timeout")
          .doesNotContainIgnoringCase("deadline");
    }
  }

  @Test
  void shouldSayThatAHostIsUnknown() {
    assertThat(Invocation.of("queue", "list", "--addr", "http://broker.invalid:5555").err())
        .endsWith("http://broker.invalid:5555: unknown host\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://", "https://"})
  void shouldSayThatTheWrongPortAnswers(String scheme) throws IOException {
    HttpServer web =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    web.setExecutor(task -> Thread.ofVirtual().start(task));
    web.start();
    try {
      String address = scheme + "127.0.0.1:" + web.getAddress().getPort();

      assertThat(Invocation.of("queue", "list", "--addr", address, "--request-timeout=5s").err())
          .startsWith("Error: cannot connect to the broker at " + address + ": ");
    } finally {
      web.stop(0);
    }
  }

  @Test
  void shouldTakeTheConnectionFromTheEnvironmentUnlessOptionsSayOtherwise() {
    Map<String, String> environment =
        Map.of("VEZ_ADDR", broker.address(), "VEZ_API_KEY", "from-environment");
    Map<String, String> elsewhere = Map.of("VEZ_ADDR", "http://127.0.0.1:1", "VEZ_API_KEY", "");

    assertThat(Invocation.in(environment, "queue", "list"))
        .isEqualTo(printed("No queues found.\n"));
    Invocation.in(environment, "queue", "list", "--api-key", "from-option");
    Invocation.in(elsewhere, "--addr", broker.address(), "queue", "list");
    Invocation.in(elsewhere, "config", "list", "--addr", broker.address());

    assertThat(broker.tokens)
        .containsExactly("Bearer from-environment", "Bearer from-option", "none", "none");
  }

  @Test
  void shouldCallTheNodeThatAnswers() {
    String down = "http://127.0.0.1:1";
    String nodes = down + "," + broker.address();

    assertThat(Invocation.of("queue", "list", "--addr", nodes))
        .isEqualTo(printed("No queues found.\n"));
    assertThat(Invocation.in(Map.of("VEZ_ADDR", nodes), "queue", "list"))
        .isEqualTo(printed("No queues found.\n"));
    assertThat(Invocation.of("queue", "list", "--addr", down + ",127.0.0.1:2").err())
        .isEqualTo(noBroker(down + ",http://127.0.0.1:2"));
    assertThat(Invocation.of("queue", "list", "--addr", nodes + ",").code()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"queue list", "relay --postgres postgres://relay@localhost/shop"})
  void shouldRejectAnAddressOfCells(String command) {
    Invocation run =
        Invocation.in(Map.of("VEZ_ADDR", "a=a1:5555,a2:5555;b=b1:5555"), command.split(" ", -1));

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err())
        .contains(
            "cells are no longer supported: list the nodes of one cluster, separated by commas,"
                + " and scale out with Raft groups");
  }

  @Test
  void shouldEndWithACodeOfItsOwnWhenNoMessageArrives() {
    broker.deliveries.add(message("id-a", "a").build());

    Invocation run = vez("consume", "orders", "--timeout", "1s");

    assertThat(run.code()).isEqualTo(3);
    assertThat(run.out()).startsWith("id-a");
    assertThat(run.err()).isEqualTo("Error: no message arrived within 1s\n");
    assertThat(broker.requests).contains(settlement().addAcks(lease("id-a")).build());
  }

  @Test
  void shouldNotReportAnEmptyQueueWhileTheBrokerIsDown() {
    CompletableFuture<Invocation> run =
        CompletableFuture.supplyAsync(
            () -> vez("consume", "orders", "--timeout", "3s"), Thread::startVirtualThread);
    Conditions.await(() -> !broker.requests.isEmpty());
    broker.close();

    assertThat(run.join().code()).isEqualTo(1);
    assertThat(run.join().err()).contains("; reconnecting\nError: ", "was lost");
  }

  @Test
  void shouldNotWaitForTheTimeoutOnceAllMessagesHaveArrived() {
    broker.deliveries.add(message("id-a", "a").build());

    assertThat(vez("consume", "orders", "--count", "1", "--timeout", "50s").code()).isZero();
  }

  @Test
  void shouldTellWhyConsumingEndsBeforeTheTimeout() {
    broker.failure = Status.NOT_FOUND.withDescription("queue \"orders\" does not exist");

    assertThat(vez("consume", "orders", "--timeout", "50s"))
        .isEqualTo(new Invocation(1, "", "Error: queue \"orders\" does not exist\n"));
  }

  @Test
  void shouldTakeGlobalOptionsBeforeAndAfterEachCommand() {
    for (String[] args :
        new String[][] {
          {"--addr", broker.address(), "queue", "list"},
          {"queue", "--addr", broker.address(), "list"},
          {"queue", "list", "--addr", broker.address()},
          {"--addr", "http://localhost:1", "queue", "list", "--addr", broker.address()},
        }) {
      assertThat(Invocation.of(args)).isEqualTo(printed("No queues found.\n"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "queue",
        "queue create",
        "queue reset orders",
        "queue reset orders --all --paused",
        "tenant set orders --weight 5",
        "tenant set orders acme",
        "limit set llm --weight 5",
        "queue create orders --visibility-timeout -1",
        "queue create orders --visibility-timeout soon",
        "queue list --output yaml",
        "queue list --tls-cert client.pem",
        "queue list --tls-key client.key",
        "auth create --name late --expires-at 1798000000",
        "queue list --api-key tv\u00f6",
        "completion",
        "completion fish",
        "queue list --addr nonsense:x",
        "config",
        "config set",
        "config set k",
        "config set k v more",
        "config get",
        "config list more",
        "publish",
        "publish orders",
        "publish orders text --file -",
        "publish orders text more",
        "publish orders text --count 0",
        "publish orders text --header Vez-Source=mail",
        "publish orders text --every 1m",
        "publish orders text --catch-up 1h",
        "cancel orders --tenant acme --all --id --yes",
        "publish orders text --on-conflict skip",
        "publish orders text --unique-key=",
        "publish orders text --unique-key k --on-conflict merge",
        "publish orders text --unique-key k --max-delay 1m",
        "batch open orders text --on-conflict skip",
        "batch open orders text --unique-key k --on-conflict replace",
        "publish orders text --unique-key n --every 10ms",
        "publish orders text --unique-key n --every 1m --cron x",
        "publish orders text --unique-key n --zone UTC",
        "publish orders text --unique-key n --cron x --zone Atlantis",
        "publish orders text --limit llm=0",
        "publish orders text --limit llm=much",
        "publish orders text --header novalue",
        "consume",
        "consume orders --count -1",
        "consume orders --count 0",
        "consume orders --timeout 0",
        "consume orders --timeout 5",
        "cancel orders",
        "cancel orders --all --yes",
        "cancel orders name --tenant acme --all --yes",
        "stop orders",
        "queue list --addr 5555",
        "queue list --addr :5555",
        "create queue orders",
        "queue create orders --on-enqueue key.lua",
        "consume orders --ack --nack",
        "consume orders --error text",
        "nonsense",
        "--nonsense",
      })
  void shouldRefuseWrongUse(String line) {
    Invocation run = Invocation.of(line.split(" "));

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.out()).isEmpty();
    assertThat(run.err().lines().toList())
        .hasSize(2)
        .satisfiesExactly(
            first -> assertThat(first).startsWith("Error: ").doesNotContain("Error: Error"),
            second -> assertThat(second).matches("Run 'vez.* --help' for usage\\."));
  }

  @Test
  void shouldSendTheTokenThatItWasGiven() {
    vez("queue", "list", "--api-key", "outer-loses");
    Invocation.of(
        "--api-key", "t1", "queue", "--addr", broker.address(), "list", "--api-key", "t2");
    Invocation.of("--api-key", "t3", "queue", "list", "--addr", broker.address());
    vez("queue", "list");

    assertThat(broker.tokens)
        .containsExactly("Bearer outer-loses", "Bearer t2", "Bearer t3", "none");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--tls-ca-cert", "--tls-cert"})
  void shouldSayWhichFileOfAConnectionCannotBeRead(String option) {
    Invocation run =
        option.equals("--tls-cert")
            ? vez("queue", "list", option, "no-such.pem", "--tls-key", "no-such.key")
            : vez("queue", "list", option, "no-such.pem");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).startsWith("Error: cannot read no-such.pem");
    assertThat(broker.requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--tls", "https"})
  void shouldNotSendInTheClearWhatShouldBeEncrypted(String how) {
    String secure = broker.address().replace("http:", "https:");
    Invocation run =
        how.equals("--tls")
            ? vez("queue", "list", "--tls", "--api-key", "secret")
            : Invocation.of("queue", "list", "--addr", secure, "--api-key", "secret");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).startsWith("Error: cannot connect to the broker at " + secure + ": ");
    assertThat(broker.tokens).isEmpty();
  }

  private Invocation vez(String... args) {
    return broker.vez(args);
  }

  private static String noBroker(String address) {
    return "Error: no broker answers at "
        + address
        + "; start one with \"vez server\", or specify its address with --addr\n";
  }

  private static Message.Builder message(String id, String payload) {
    return Message.newBuilder()
        .setId(id)
        .setPayload(ByteString.copyFromUtf8(payload))
        .setMetadata(
            MessageMetadata.newBuilder()
                .setQueue("orders")
                .setTenant("acme")
                .setWeight(2)
                .setAttempts(1));
  }

  private static OverrideRequest.Builder override(Target target) {
    return OverrideRequest.newBuilder().setTarget(target);
  }

  private static SettleRequest.Builder settlement() {
    return SettleRequest.newBuilder().setQueue("orders");
  }

  private static ByteString lease(String id) {
    return ByteString.copyFromUtf8(id);
  }
}
