package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import dev.vez.app.config.Config;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** Uses Raft groups through vez.v1, fila.v1, JSON and SQS, on one node and in a cluster. */
@Timeout(180)
final class GroupRoutingIT {

  private static final String ADMIN = "vez.v1.VezAdmin/";
  private static final String FILA = "fila.v1.FilaAdmin/";
  private static final String ARN = "arn:aws:sqs:us-east-1:000000000000:";

  @TempDir private Path folder;

  private final List<VezServer> nodes = new ArrayList<>();
  private final List<Config> configs = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.reversed().forEach(VezServer::close);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldRouteAllProtocols(int size) throws Exception {
    VezServer node = start(size);
    try (ApiClient api = new ApiClient(node.httpPort());
        VezClient client = VezClient.of(new BrokerAddress("127.0.0.1", node.port()));
        SqsClient sqs = sqs(node)) {
      String group =
          "{'name': 'billing', 'queues': ['bill*'], 'limits': ['stripe'], 'nodes': [%s]}"
              .formatted(size == 1 ? "" : "2, 3, 1");
      createGroup(api, group);
      client.declareQueue("alerts");
      client.declareQueue("mail");
      client.declareQueue("bills", Settings.of().sharedLimits("stripe"));

      checkLists(api);
      checkMessages(client, api);
      checkFila(node, api);
      checkSqs(sqs);
      checkWrongUses(client, api);
      checkGroupPerQueue(client, api, sqs);
      Path audit = folder.resolve("audit-" + size);
      assertThat(audit)
          .content()
          .containsPattern("CreateGroup.*billing.*queues: bill\\*.*limits: stripe.*OK");
    }
  }

  private static void checkLists(ApiClient api) throws Exception {
    for (String limit : List.of("twilio", "stripe")) {
      api.call(FILA + "SetConfig", "{'key': 'throttle.%s', 'value': '100,100'}".formatted(limit));
    }
    for (String method :
        List.of(ADMIN + "ListQueues", FILA + "ListQueues", ADMIN + "DescribeQueues")) {
      assertThat(values(api.call(method, "{}"), "name"))
          .containsExactly("alerts", "alerts.dlq", "bills", "bills.dlq", "mail", "mail.dlq");
    }
    for (String service : List.of(ADMIN, FILA)) {
      assertThat(values(api.call(service + "ListConfig", "{'prefix': 'throttle.'}"), "key"))
          .containsExactly("throttle.stripe", "throttle.twilio");
    }
    assertThat(values(api.call(ADMIN + "ListSharedLimits", "{}"), "name"))
        .containsExactly("stripe", "twilio");
    assertThat(values(api.call(ADMIN + "ListSettings", "{}"), "queue"))
        .containsSubsequence("alerts", "bills", "mail");
    assertThat(values(api.call(ADMIN + "ListSettings", "{'queue': 'bills'}"), "queue"))
        .containsExactly("bills");
    assertThat(values(api.call(ADMIN + "GetOverview", "{'offset': 1, 'limit': 1}"), "group"))
        .containsExactly("billing");
  }

  private static void checkMessages(VezClient client, ApiClient api) throws Exception {
    List<String> texts = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
    client.publishAll(
        texts.stream()
            .flatMap(text -> Stream.of(Message.of("bills", text), Message.of("mail", text)))
            .toList());
    for (String queue : List.of("bills", "mail")) {
      List<String> received = new CopyOnWriteArrayList<>();
      try (var _ = client.consume(queue, 1, job -> received.add(job.text()))) {
        Conditions.await(() -> received.size() == texts.size());
      }
      assertThat(received).isEqualTo(texts);
    }
    api.call(ApiClient.PUBLISH, "{'queue': 'bills', 'messages': [{}]}");
    String ack = "{'queue': 'bills', 'acks': [%s]}".formatted(api.receive("bills").get("leaseId"));
    assertThat(api.call(ApiClient.SETTLE, ack).toString()).contains("SETTLE_STATUS_SETTLED");
  }

  private void checkFila(VezServer node, ApiClient api) throws Exception {
    api.call(ApiClient.CREATE_QUEUE, "{'name': 'bill-fila'}");
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", node.port(), InsecureChannelCredentials.create())
            .build();
    try {
      var fila = FilaServiceGrpc.newBlockingStub(channel);
      String id =
          fila.enqueue(EnqueueRequest.newBuilder().setQueue("bill-fila").build()).getMessageId();
      assertThat(
              fila.consume(ConsumeRequest.newBuilder().setQueue("bill-fila").build())
                  .next()
                  .getMessage()
                  .getId())
          .isEqualTo(id);
      fila.ack(AckRequest.newBuilder().setQueue("bill-fila").setMessageId(id).build());
    } finally {
      channel.shutdownNow();
    }
    if (nodes.size() > 1) {
      JsonObject stats = api.call(ApiClient.GET_STATS, "{'queue': 'bill-fila'}");
      assertThat(values(stats, "leaderNodeId"))
          .hasSize(1)
          .isEqualTo(values(api.call(ADMIN + "ListGroups", "{}"), "leaderNodeId"));
      assertThat(stats.get("replicationCount").getAsInt()).isEqualTo(3);
    }
  }

  private static void checkSqs(SqsClient sqs) {
    String dead = sqs.createQueue(it -> it.queueName("bill-dead")).queueUrl();
    var policy =
        Map.of(
            "RedrivePolicy",
            "{\"deadLetterTargetArn\":\"" + ARN + "bill-dead\",\"maxReceiveCount\":1}");
    String url =
        sqs.createQueue(it -> it.queueName("bill-sqs").attributesWithStrings(policy)).queueUrl();
    sqs.sendMessage(it -> it.queueUrl(dead).messageBody("again"));
    assertThatThrownBy(
            () -> sqs.createQueue(it -> it.queueName("other").attributesWithStrings(policy)))
        .hasMessageContaining("belongs to group \"billing\"");
    assertThatThrownBy(
            () ->
                sqs.startMessageMoveTask(
                    it -> it.sourceArn(ARN + "bill-dead").destinationArn(ARN + "mail")))
        .hasMessageContaining("belongs to group \"default\"");

    sqs.startMessageMoveTask(
        it -> it.sourceArn(ARN + "bill-dead").destinationArn(ARN + "bill-sqs"));

    var message =
        sqs.receiveMessage(it -> it.queueUrl(url).waitTimeSeconds(20)).messages().getFirst();
    assertThat(message.body()).isEqualTo("again");
    sqs.deleteMessage(it -> it.queueUrl(url).receiptHandle(message.receiptHandle()));
    assertThat(sqs.listQueues().queueUrls()).contains(url).anyMatch(it -> it.endsWith("/mail"));
  }

  private static void checkWrongUses(VezClient client, ApiClient api) throws Exception {
    assertRejected(
        "CROSS_GROUP", () -> client.declareQueue("mail", Settings.of().sharedLimits("stripe")));
    assertRejected(
        "CROSS_GROUP",
        () ->
            client.batch(
                Message.of("alerts", ""), batch -> batch.publish(Message.of("bills", ""))));
    assertRejected("QUEUE_NOT_FOUND", () -> client.publish(Message.of("bill-none", "")));
    client.publish(Message.of("bills", ""));
    try (var _ = client.consume("bills", 1, job -> job.then(Message.of("mail", "")))) {
      assertThat(api.receive("bills.dlq").toString())
          .contains("belongs to group", "(vez group create, vez group add)");
    }
    assertThat(api.post(ADMIN + "CreateGroup", "{'name': 'm', 'queues': ['m*']}").body())
        .contains("queue mail")
        .doesNotContain("...");
    assertThat(api.post(ADMIN + "DeleteGroup", "{'name': 'billing'}").statusCode()).isEqualTo(400);
    assertThat(api.post(ADMIN + "GetOverview", "{'limit': 201}").statusCode()).isEqualTo(400);
    assertThat(api.post(ADMIN + "CreateCheckpoint", "{'group': 'none'}").body())
        .contains("GROUP_NOT_FOUND");
  }

  private static void checkGroupPerQueue(VezClient client, ApiClient api, SqsClient sqs)
      throws Exception {
    api.call(ADMIN + "SetConfig", "{'key': 'groups.per_queue', 'value': 'true'}");
    // The producer learns that the name belongs to default, which then changes.
    assertRejected("QUEUE_NOT_FOUND", () -> client.publish(Message.of("own", "")));
    client.declareQueue("own");
    client.publishAll(List.of(Message.of("own", ""), Message.of("mail", "")));
    assertThat(values(api.call(ADMIN + "ListQueues", "{}"), "group")).contains("queue:own");
    assertRejected("TOO_MANY_GROUPS", () -> client.declareQueue("third"));
    assertThatThrownBy(() -> sqs.createQueue(it -> it.queueName("third")))
        .hasMessageContaining("raise groups.max")
        .isInstanceOfSatisfying(
            SqsException.class,
            failure -> assertThat(failure.awsErrorDetails().errorCode()).isEqualTo("OverLimit"));
  }

  @Test
  @Tag("long")
  void shouldServeOtherGroupsWhileOneHasLostItsMajority() throws Exception {
    VezServer node = start(5);
    try (ApiClient api = new ApiClient(node.httpPort());
        VezClient client = VezClient.of(new BrokerAddress("127.0.0.1", node.port()));
        Producer producer =
            client.producer(
                ProducerOptions.DEFAULT
                    .withUnansweredMessages(1)
                    .withTimeout(Duration.ofSeconds(15)))) {
      createGroup(api, "{'name': 'billing', 'queues': ['bills'], 'nodes': [1, 2, 3]}");
      createGroup(api, "{'name': 'post', 'queues': ['mail'], 'nodes': [4, 5, 3]}");
      client.declareQueue("bills");
      client.declareQueue("mail");

      // This also stops the majority of default.
      for (int i = 0; i < 3; i++) {
        nodes.removeFirst().close();
      }
      Conditions.await(
          "an error that names the group",
          () ->
              api.start(ApiClient.PUBLISH, "{'queue': 'bills', 'messages': [{}]}")
                  .join()
                  .body()
                  .contains("billing"));

      var lost = producer.send(Message.of("bills", "")).toCompletableFuture();
      producer.publish(Message.of("mail", ""));
      assertThat(lost).isNotDone();
      assertThatThrownBy(() -> producer.publish(Message.of("bills", "")))
          .hasMessageContaining("its buffer is full");
      producer.publish(Message.of("mail", ""));
      JsonObject overview = api.call(ADMIN + "GetOverview", "{}");
      assertThat(values(overview, "name")).containsExactly("mail");
      assertThat(overview.get("problems").toString()).contains("Group default", "Group billing");
      assertThat(api.post(ADMIN + "ListQueues", "{}").statusCode()).isEqualTo(503);
    }
  }

  @Test
  @Tag("long")
  void shouldBecomeReadyAfterEachRestartOfARollingUpdate() {
    try (ApiClient api = new ApiClient(start(3).httpPort())) {
      createGroup(api, "{'name': 'billing', 'queues': ['bill*'], 'nodes': [2, 3, 1]}");
    }
    nodes.forEach(GroupRoutingIT::awaitReady);
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).close();
      nodes.set(i, VezServer.start(configs.get(i)));
      awaitReady(nodes.get(i));
    }
  }

  private static void awaitReady(VezServer node) {
    try (ApiClient api = new ApiClient(node.httpPort())) {
      Conditions.await("/ready", () -> isReady(api));
    }
  }

  private static boolean isReady(ApiClient api) {
    try {
      return api.get("/ready").statusCode() == 200;
    } catch (Exception e) {
      throw new AssertionError("Could not read /ready", e);
    }
  }

  private static void createGroup(ApiClient api, String request) {
    Conditions.await(
        "all nodes to accept replicas",
        () -> api.start(ADMIN + "CreateGroup", request).join().statusCode() == 200);
  }

  private static void assertRejected(String reason, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            VezException.class,
            failure -> assertThat(failure.reason()).as(failure.getMessage()).isEqualTo(reason));
  }

  /** Returns the texts that a field has anywhere in a response. */
  private static List<String> values(JsonObject response, String field) {
    return Pattern.compile("\"" + field + "\":\\[?\"([^\"]+)")
        .matcher(response.toString())
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  /** Starts the nodes, and returns the last one. */
  private VezServer start(int size) {
    String secret = GeneratedSecret.create();
    String first = "127.0.0.1:" + LoopbackPorts.free();
    for (int node = 1; node <= size; node++) {
      List<String> settings =
          new ArrayList<>(
              List.of(
                  "groups.max=2",
                  "http.listen_addr=127.0.0.1:0",
                  "server.listen_addr=127.0.0.1:" + LoopbackPorts.free(),
                  "audit.file=" + folder.resolve("audit-" + node)));
      if (size > 1) {
        Collections.addAll(
            settings,
            "cluster.enabled=true",
            "cluster.node_id=" + node,
            "cluster.secret=" + secret,
            "cluster.peers=" + (node == 1 ? "" : first),
            "cluster.bind_addr=" + (node == 1 ? first : "127.0.0.1:" + LoopbackPorts.free()));
      }
      configs.add(TestConfig.with(folder.resolve("node-" + node), settings.toArray(String[]::new)));
      nodes.add(VezServer.start(configs.getLast()));
    }
    return nodes.getLast();
  }

  private static SqsClient sqs(VezServer node) {
    return SqsClient.builder()
        .endpointOverride(URI.create("http://127.0.0.1:" + node.httpPort()))
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsSessionCredentials.create("any", "any", "any")))
        .httpClientBuilder(UrlConnectionHttpClient.builder())
        .build();
  }
}
