package dev.vez.systemtests.http;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.take;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** Uses Raft groups through vez.v1, fila.v1, JSON and SQS, on one node and in a cluster. */
@Timeout(180)
final class GroupRoutingIT {

  private static final String ADMIN = "vez.v1.VezAdmin/";
  private static final String FILA = "fila.v1.FilaAdmin/";
  private static final String ARN = "arn:aws:sqs:us-east-1:000000000000:";

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldRouteAllProtocolsOnOneNode() throws Exception {
    checkAllProtocols(configure(brokers.create()).start(), "");
  }

  @Test
  @Tag("ci")
  void shouldRouteAllProtocolsInACluster() throws Exception {
    checkAllProtocols(startCluster(3).node(3), "2, 3, 1");
  }

  private void checkAllProtocols(Broker node, String replicas) throws Exception {
    VezClient client = node.client().vez();
    try (ApiClient api = new ApiClient(node);
        SqsClient sqs = Sqs.client(node, "any")) {
      String group =
          "{'name': 'billing', 'queues': ['bill*'], 'limits': ['stripe'], 'nodes': [%s]}"
              .formatted(replicas);
      createGroup(api, group);
      client.declareQueue("alerts");
      client.declareQueue("mail");
      client.declareQueue("bills", Settings.of().sharedLimits("stripe"));

      checkLists(api);
      checkMessages(node.client(), api);
      checkFila(node, api);
      checkSqs(sqs);
      checkWrongUses(client, api);
      checkGroupPerQueue(client, api, sqs);
    }
    node.stop(); // Flushes the audit log.
    assertThat(auditFile(node))
        .content()
        .containsPattern("CreateGroup.*billing.*queues: bill\\*.*limits: stripe.*OK");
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

  private static void checkMessages(TestClient client, ApiClient api) throws Exception {
    List<String> texts = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
    client
        .vez()
        .publishAll(
            texts.stream()
                .flatMap(text -> Stream.of(Message.of("bills", text), Message.of("mail", text)))
                .toList());
    for (String queue : List.of("bills", "mail")) {
      // Deliveries cannot show the order: one that a leader change interrupts arrives last.
      String peek = "{'queue': '%s', 'limit': 20}".formatted(queue);
      List<String> ids = values(api.call(ADMIN + "PeekMessages", peek), "id");
      List<Job> jobs = new ArrayList<>(client.takeInAnyOrder(queue, texts.size()));
      jobs.sort(Comparator.comparingInt(job -> ids.indexOf(job.id())));
      assertThat(ids).hasSameSizeAs(texts);
      assertThat(jobs).map(Job::text).isEqualTo(texts);
    }
    api.call(ApiClient.PUBLISH, "{'queue': 'bills', 'messages': [{}]}");
    String ack = "{'queue': 'bills', 'acks': [%s]}".formatted(api.receive("bills").get("leaseId"));
    assertThat(api.call(ApiClient.SETTLE, ack).toString()).contains("SETTLE_STATUS_SETTLED");
  }

  private static void checkFila(Broker node, ApiClient api) throws Exception {
    api.call(ApiClient.CREATE_QUEUE, "{'name': 'bill-fila'}");
    BlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();
    // A new client, which has not yet followed a redirect to another node.
    try (TestClient client = TestClient.of(node.address());
        var _ = client.consume("bill-fila", 1, it -> completedFuture(received.add(it)))) {
      String id = join(client.enqueue("bill-fila", Map.of(), ByteString.EMPTY));
      assertThat(take(received).id()).isEqualTo(id);
      join(client.ack("bill-fila", id));
    }
    if (node.node() != 0) {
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
    try (var _ = client.consume("bills", 1, job -> job.chain(Message.of("mail", "")))) {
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
  @Tag("extended")
  void shouldServeOtherGroupsWhileOneHasLostItsMajority() throws Exception {
    Cluster cluster = startCluster(5);
    VezClient client = cluster.node(5).client().vez();
    try (ApiClient api = new ApiClient(cluster.node(5));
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
      cluster.nodes().subList(0, 3).forEach(Broker::stop);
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
  @Tag("extended")
  void shouldBecomeReadyAfterEachRestartOfARollingUpdate() {
    Cluster cluster = startCluster(3);
    try (ApiClient api = new ApiClient(cluster.node(3))) {
      createGroup(api, "{'name': 'billing', 'queues': ['bill*'], 'nodes': [2, 3, 1]}");
    }
    cluster.each(GroupRoutingIT::awaitReady);
    cluster.each(node -> awaitReady(node.start()));
  }

  private static void awaitReady(Broker node) {
    try (ApiClient api = new ApiClient(node)) {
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

  /** Starts one node at a time, so that nodes 1 to 3 are the voters of the default group. */
  private Cluster startCluster(int size) {
    Cluster cluster = brokers.cluster(size).each(node -> configure(node).start());
    cluster.awaitWhole();
    return cluster;
  }

  private Broker configure(Broker node) {
    return node.withHttp().with("groups.max=2", "audit.file=" + auditFile(node));
  }

  private Path auditFile(Broker node) {
    return brokers.folder().resolve("audit-" + node.node());
  }
}
