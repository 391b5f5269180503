package dev.vez.app.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.NewMessage;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageNotInflightException;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.ReceiptHandleIsInvalidException;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.UnsupportedOperationException;

/** Uses a broker with the AWS SDK for Java, which also checks the digests of all messages. */
@Timeout(120)
final class SqsIT {

  private static final String KEY = "a-bootstrap-key-of-more-than-32-characters";

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init") // before each test
  private VezServer server;

  @SuppressWarnings("NullAway.Init")
  private SqsClient client;

  @BeforeEach
  void start() {
    server =
        VezServer.start(
            TestConfig.with(
                folder.resolve("data"),
                "http.listen_addr=127.0.0.1:0",
                "auth.bootstrap_apikey=" + KEY));
    client = client(KEY);
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private SqsClient client(String apiKey) {
    return SqsClient.builder()
        .endpointOverride(URI.create("http://127.0.0.1:" + server.httpPort()))
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsSessionCredentials.create("any", "any", apiKey)))
        .httpClientBuilder(UrlConnectionHttpClient.builder())
        .build();
  }

  private String createQueue(String name, Map<QueueAttributeName, String> attributes) {
    return client.createQueue(it -> it.queueName(name).attributes(attributes)).queueUrl();
  }

  private List<Message> receive(String url, int seconds) {
    return client
        .receiveMessage(
            it ->
                it.queueUrl(url)
                    .maxNumberOfMessages(10)
                    .waitTimeSeconds(seconds)
                    .messageSystemAttributeNames(MessageSystemAttributeName.ALL)
                    .messageAttributeNames("All"))
        .messages();
  }

  private Message receiveOne(String url) {
    List<Message> messages = receive(url, 20);
    assertThat(messages).hasSize(1);
    return messages.getFirst();
  }

  @Test
  void shouldSendReceiveAndDelete() {
    String url = createQueue("jobs", Map.of());
    assertThat(client.getQueueUrl(it -> it.queueName("jobs")).queueUrl())
        .isEqualTo(url)
        .endsWith("/000000000000/jobs");
    Map<String, MessageAttributeValue> attributes =
        Map.of(
            "text", attribute("String").stringValue("grüße").build(),
            "number", attribute("Number").stringValue("5").build(),
            "binary",
                attribute("Binary.png")
                    .binaryValue(SdkBytes.fromByteArray(new byte[] {0, -1}))
                    .build());
    String id =
        client
            .sendMessage(
                it ->
                    it.queueUrl(url)
                        .messageBody("{\"a\": \"ä\"}")
                        .messageAttributes(attributes)
                        .messageGroupId("acme"))
            .messageId();

    Message message = receiveOne(url);

    assertThat(message.messageId()).isEqualTo(id);
    assertThat(message.body()).isEqualTo("{\"a\": \"ä\"}");
    assertThat(message.messageAttributes()).isEqualTo(attributes);
    assertThat(message.attributes())
        .containsEntry(MessageSystemAttributeName.MESSAGE_GROUP_ID, "acme")
        .containsEntry(MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT, "1");
    assertThat(receive(url, 0)).as("other messages").isEmpty();
    for (int i = 0; i < 2; i++) {
      client.deleteMessage(it -> it.queueUrl(url).receiptHandle(message.receiptHandle()));
    }
    assertThat(attributes(url))
        .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES, "0")
        .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE, "0");
  }

  private static MessageAttributeValue.Builder attribute(String type) {
    return MessageAttributeValue.builder().dataType(type);
  }

  private Map<QueueAttributeName, String> attributes(String url) {
    return client
        .getQueueAttributes(it -> it.queueUrl(url).attributeNames(QueueAttributeName.ALL))
        .attributes();
  }

  @Test
  void shouldLetQuietGroupsGoBeforeTheBacklogOfANoisyOne() {
    String url = createQueue("jobs", Map.of());
    for (int i = 0; i < 20; i++) {
      send(url, "noisy", 10);
    }
    send(url, "quiet-1", 1);
    send(url, "quiet-2", 1);

    List<String> groups = new ArrayList<>();
    while (!groups.containsAll(List.of("quiet-1", "quiet-2"))) {
      for (Message message : receive(url, 20)) {
        groups.add(message.attributes().get(MessageSystemAttributeName.MESSAGE_GROUP_ID));
        client.deleteMessage(it -> it.queueUrl(url).receiptHandle(message.receiptHandle()));
      }
    }

    assertThat(groups).hasSizeLessThanOrEqualTo(20);
  }

  private void send(String url, String group, int count) {
    List<SendMessageBatchRequestEntry> entries =
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    SendMessageBatchRequestEntry.builder()
                        .id("m" + i)
                        .messageBody("job " + i)
                        .messageGroupId(group)
                        .messageDeduplicationId(url.endsWith(".fifo") ? "id " + i : null)
                        .build())
            .toList();
    assertThat(client.sendMessageBatch(it -> it.queueUrl(url).entries(entries)).successful())
        .hasSize(count);
  }

  @Test
  void shouldRetryFailedMessagesAndKeepDeadLetters() {
    String url =
        createQueue(
            "jobs",
            Map.of(
                QueueAttributeName.VISIBILITY_TIMEOUT,
                "3600",
                QueueAttributeName.REDRIVE_POLICY,
                "{\"maxReceiveCount\": \"2\", \"deadLetterTargetArn\": \"any\"}"));
    client.sendMessage(it -> it.queueUrl(url).messageBody("fails"));

    Message first = receiveOne(url);
    setVisibility(url, first, 0);
    Message second = receiveOne(url);
    assertThat(second.attributes())
        .containsEntry(MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT, "2");
    assertThatThrownBy(() -> setVisibility(url, first, 10))
        .isInstanceOf(MessageNotInflightException.class);
    setVisibility(url, second, 1); // Expires then.

    String dead = client.getQueueUrl(it -> it.queueName("jobs.dlq")).queueUrl();
    assertThat(receiveOne(dead).body()).isEqualTo("fails");
    assertThat(client.listDeadLetterSourceQueues(it -> it.queueUrl(dead)).queueUrls())
        .containsExactly(url);
  }

  private void setVisibility(String url, Message message, int seconds) {
    client.changeMessageVisibility(
        it -> it.queueUrl(url).receiptHandle(message.receiptHandle()).visibilityTimeout(seconds));
  }

  @Test
  void shouldDelayAndExpireMessages() throws InterruptedException {
    String url = createQueue("jobs", Map.of(QueueAttributeName.MESSAGE_RETENTION_PERIOD, "1"));
    client.sendMessage(it -> it.queueUrl(url).messageBody("expires"));
    Conditions.await(
        () -> queueAttribute(url, QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES).equals("0"));
    client.setQueueAttributes(
        it ->
            it.queueUrl(url)
                .attributes(
                    Map.of(
                        QueueAttributeName.MESSAGE_RETENTION_PERIOD,
                        "600",
                        QueueAttributeName.DELAY_SECONDS,
                        "1")));

    client.sendMessage(it -> it.queueUrl(url).messageBody("later").delaySeconds(3));
    client.sendMessage(it -> it.queueUrl(url).messageBody("sooner"));

    assertThat(receiveOne(url).body()).isEqualTo("sooner");
    assertThat(receiveOne(url).body()).isEqualTo("later");
    assertThat(queueAttribute(url, QueueAttributeName.DELAY_SECONDS)).isEqualTo("1");
  }

  private String queueAttribute(String url, QueueAttributeName name) {
    return client
        .getQueueAttributes(it -> it.queueUrl(url).attributeNames(name))
        .attributes()
        .getOrDefault(name, "");
  }

  @Test
  void shouldKeepTheOrderOfGroupsInFifoQueues() {
    String url = createQueue("jobs.fifo", Map.of(QueueAttributeName.FIFO_QUEUE, "true"));
    send(url, "acme", 3);
    send(url, "acme", 3); // Duplicates.

    List<String> bodies = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      Message message = receiveOne(url);
      bodies.add(message.body());
      if (i == 0) {
        setVisibility(url, message, 0);
      } else {
        client.deleteMessage(it -> it.queueUrl(url).receiptHandle(message.receiptHandle()));
      }
    }

    assertThat(bodies).containsExactly("job 0", "job 0", "job 1", "job 2");
    assertThat(receive(url, 0)).isEmpty();
  }

  @Test
  void shouldReportErrorsByTheExceptionsOfTheSdk() {
    String url = createQueue("jobs", Map.of());
    String missing = url.replace("jobs", "missing");

    assertThatThrownBy(() -> client.getQueueUrl(it -> it.queueName("missing")))
        .isInstanceOf(QueueDoesNotExistException.class);
    assertThatThrownBy(() -> receive(missing, 0)).isInstanceOf(QueueDoesNotExistException.class);
    assertThatThrownBy(() -> client.deleteMessage(it -> it.queueUrl(url).receiptHandle("x")))
        .isInstanceOf(ReceiptHandleIsInvalidException.class);
    assertThatThrownBy(
            () -> createQueue("encrypted", Map.of(QueueAttributeName.KMS_MASTER_KEY_ID, "k")))
        .isInstanceOf(UnsupportedOperationException.class);
    DeleteMessageBatchRequestEntry unknown =
        DeleteMessageBatchRequestEntry.builder().id("a").receiptHandle("x").build();
    DeleteMessageBatchResponse deleted =
        client.deleteMessageBatch(it -> it.queueUrl(url).entries(unknown));
    assertThat(deleted.failed()).extracting(BatchResultErrorEntry::id).containsExactly("a");
  }

  /** Otherwise, the client would send the message again. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'MessageAttributes': {'a': {'DataType': 'Binary', 'BinaryValue': '!'}}",
        "'MessageAttributes': {'a': 3}",
        "'MessageSystemAttributes': {'a': {'DataType': 'Binary', 'BinaryValue': '!'}}",
      })
  void shouldStoreNoMessageThatItRejects(String attributes) throws Exception {
    String url = createQueue("jobs", Map.of());
    String message = "{'QueueUrl': '" + url + "', 'MessageBody': 'x', " + attributes + "}";
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(url))
              .header("X-Amz-Target", "AmazonSQS.SendMessage")
              .header("X-Amz-Security-Token", KEY)
              .header("Content-Type", "application/x-amz-json-1.0")
              .POST(BodyPublishers.ofString(message.replace('\'', '"')))
              .build();

      assertThat(http.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(400);
    }
    assertThat(receive(url, 0)).isEmpty();
  }

  /** For programs that start workers when messages wait. */
  @Test
  void shouldShowAttributesToViewers() throws IOException, InterruptedException {
    String url = createQueue("jobs", Map.of(QueueAttributeName.DELAY_SECONDS, "5"));
    String key;
    try (ApiClient admin = new ApiClient(server.httpPort(), "Authorization", "Bearer " + KEY)) {
      JsonObject created = admin.call("fila.v1.FilaAdmin/CreateApiKey", "{'name': 'scaler'}");
      key = created.get("key").getAsString();
      admin.call(
          "fila.v1.FilaAdmin/SetAcl",
          "{'keyId': %s, 'permissions': [{'kind': 'view', 'pattern': 'jobs'}]}"
              .formatted(created.get("keyId")));
    }

    try (SqsClient viewer = client(key)) {
      assertThat(viewer.listQueues().queueUrls()).containsExactly(url);
      assertThat(
              viewer
                  .getQueueAttributes(it -> it.queueUrl(url).attributeNames(QueueAttributeName.ALL))
                  .attributes())
          .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES, "0")
          .containsEntry(QueueAttributeName.DELAY_SECONDS, "5");
    }
  }

  /** An earlier attempt to create it may have failed before all attributes were set. */
  @Test
  void shouldSetTheAttributesOfAQueueThatExists() {
    createQueue("jobs", Map.of());

    String url = createQueue("jobs", Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "77"));

    assertThat(queueAttribute(url, QueueAttributeName.VISIBILITY_TIMEOUT)).isEqualTo("77");
  }

  @Test
  void shouldUseTheSessionTokenAsApiKey() {
    String url = createQueue("jobs", Map.of());
    try (SqsClient stranger = client("another-key")) {
      assertThatThrownBy(
              () -> {
                ReceiveMessageResponse _ = stranger.receiveMessage(it -> it.queueUrl(url));
              })
          .isInstanceOfSatisfying(
              SdkServiceException.class,
              failure -> assertThat(failure.statusCode()).isEqualTo(403));
    }
  }

  @Test
  void shouldDeclareAttributesAsSettingsAndKeepTheOthers() throws Exception {
    String url = createQueue("jobs.fifo", Map.of(QueueAttributeName.DELAY_SECONDS, "5"));
    client.setQueueAttributes(
        it ->
            it.queueUrl(url).attributes(Map.of(QueueAttributeName.MESSAGE_RETENTION_PERIOD, "60")));

    try (ApiClient admin = api(KEY)) {
      assertThat(
              admin.call("vez.v1.VezAdmin/GetSettings", "{'queue': 'jobs.fifo'}").get("declared"))
          .isEqualTo(
              JsonParser.parseString(
                  """
              {"delayMs": "5000", "ttlMs": "60000", "idempotencyScope": "queue", "keepOrder": true,
               "maxRetryDelayMs": "60000", "perTenant": {"concurrency": 1}}
              """));
    }
    assertThatThrownBy(
            () ->
                client.setQueueAttributes(
                    it -> it.queueUrl(url.replace("jobs", "missing")).attributes(Map.of())))
        .isInstanceOf(QueueDoesNotExistException.class);
  }

  @Test
  void shouldConfineABoundKeyToItsTenantInEveryProtocol() throws Exception {
    String url = createQueue("jobs", Map.of());
    String key;
    try (ApiClient admin = api(KEY)) {
      admin.call(
          "vez.v1.VezAdmin/Override",
          "{'target': {'queue': 'jobs'}, 'settings': {'sharedLimits': ['customer:{tenant}']}}");
      JsonObject created =
          admin.call("vez.v1.VezAdmin/CreateApiKey", "{'name': 'customer', 'tenant': 'acme'}");
      key = created.get("key").getAsString();
      admin.call(
          "vez.v1.VezAdmin/SetPermissions",
          "{'keyId': %s, 'permissions': [{'kind': 'produce', 'pattern': '*'}]}"
              .formatted(created.get("keyId")));
    }
    String ofZenith =
        client
            .sendMessage(
                it ->
                    it.queueUrl(url)
                        .messageBody("z")
                        .messageGroupId("zenith")
                        .messageDeduplicationId("1"))
            .messageId();

    try (SqsClient acme = client(key)) {
      assertThat(
              acme.sendMessage(it -> it.queueUrl(url).messageBody("a").messageDeduplicationId("1"))
                  .messageId())
          .isNotEqualTo(ofZenith);
      List<ThrowingCallable> forbidden =
          List.of(
              () ->
                  acme.sendMessage(
                      it -> it.queueUrl(url).messageBody("a").messageGroupId("zenith")),
              () -> acme.receiveMessage(it -> it.queueUrl(url)),
              () ->
                  acme.getQueueAttributes(
                      it -> it.queueUrl(url).attributeNames(QueueAttributeName.ALL)),
              () -> acme.setQueueAttributes(it -> it.queueUrl(url).attributes(Map.of())),
              () -> acme.createQueue(it -> it.queueName("jobs")),
              () -> acme.purgeQueue(it -> it.queueUrl(url)),
              acme::listQueues);
      for (ThrowingCallable call : forbidden) {
        assertThatThrownBy(call)
            .isInstanceOfSatisfying(
                SdkServiceException.class,
                failure -> assertThat(failure.statusCode()).isEqualTo(403));
      }
    }
    try (ApiClient acme = api(key)) {
      acme.call("fila.v1.FilaService/Enqueue", "{'queue': 'jobs'}");
      assertThat(
              acme.call(
                      "vez.v1.VezService/PublishMessages",
                      "{'queue': 'jobs', 'messages': [{'tenant': 'zenith'}]}")
                  .toString())
          .contains("bound to the tenant");
    }
    // The fields 11 and 12 would be the tenant and the limits in vez.v1.
    Metadata authorization = new Metadata();
    authorization.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + key);
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", server.port(), InsecureChannelCredentials.create())
            .build();
    try {
      byte[] forged =
          NewMessage.newBuilder()
              .setTenant("zenith")
              .putLimits("customer:zenith", 9)
              .build()
              .toByteArray();
      var _ =
          FilaServiceGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(authorization))
              .enqueue(EnqueueRequest.parseFrom(forged).toBuilder().setQueue("jobs").build());
    } finally {
      channel.shutdownNow();
    }

    try (ApiClient admin = api(KEY)) {
      assertThat(
              admin
                  .call("vez.v1.VezAdmin/PeekMessages", "{'queue': 'jobs'}")
                  .getAsJsonArray("messages"))
          .extracting(each -> each.getAsJsonObject().getAsJsonObject("message"))
          .extracting(
              each ->
                  each.get("tenant").getAsString()
                      + " "
                      + each.getAsJsonObject("metadata").get("sharedLimits").getAsString())
          .containsExactly(
              "acme customer:acme",
              "acme customer:acme",
              "acme customer:acme",
              "zenith customer:zenith");
    }
  }

  private ApiClient api(String apiKey) {
    return new ApiClient(server.httpPort(), "Authorization", "Bearer " + apiKey);
  }
}
