package dev.vez.systemtests.http;

import static dev.vez.systemtests.harness.Broker.ROOT_KEY;
import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.ListMessageMoveTasksResultEntry;
import software.amazon.awssdk.services.sqs.model.ListQueuesResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.QueueNameExistsException;
import software.amazon.awssdk.services.sqs.model.ReceiptHandleIsInvalidException;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.SqsException;
import software.amazon.awssdk.services.sqs.model.UnsupportedOperationException;

/** Uses a broker with the AWS SDK for Java, which also checks the digests of all messages. */
@Timeout(120)
final class SqsIT {

  private static final String ARN = "arn:aws:sqs:us-east-1:000000000000:";
  private static final String FIRST_RECEIVE = "ApproximateFirstReceiveTimestamp";
  private static final String SHA_256_OF_A =
      "ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb";

  @RegisterExtension static final Brokers BROKERS = new Brokers();

  private static Broker broker;
  private static SqsClient client;

  @BeforeAll
  static void start() {
    broker = BROKERS.create().withHttp().withApiKey().start();
    client = BROKERS.closeLater(client(ROOT_KEY));
  }

  @AfterEach
  void deleteQueues() {
    for (var queue : join(broker.client().listQueues()).getQueuesList()) {
      if (!queue.getName().endsWith(".dlq")) {
        join(broker.client().deleteQueue(queue.getName()));
      }
    }
  }

  private static SqsClient client(String apiKey) {
    return Sqs.client(broker, apiKey);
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

  /** Uses long polls, because a busy broker may answer a short poll without its messages. */
  private List<Message> receiveExactly(String url, int count) {
    List<Message> messages = new ArrayList<>();
    while (messages.size() < count) {
      List<Message> more = receive(url, 20);
      assertThat(more).as("messages after %s", messages).isNotEmpty();
      messages.addAll(more);
    }
    assertThat(messages).hasSize(count);
    return messages;
  }

  private Message receiveOne(String url) {
    return receiveExactly(url, 1).getFirst();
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
                    entry("m" + i, "job " + i)
                        .messageGroupId(group)
                        .messageDeduplicationId(url.endsWith(".fifo") ? "id " + i : null)
                        .build())
            .toList();
    assertThat(client.sendMessageBatch(it -> it.queueUrl(url).entries(entries)).successful())
        .hasSize(count);
  }

  private static Map<QueueAttributeName, String> redrive(String target, int receives) {
    return Map.of(
        QueueAttributeName.REDRIVE_POLICY,
        "{\"maxReceiveCount\": \"%d\", \"deadLetterTargetArn\": \"%s\"}"
            .formatted(receives, ARN + target));
  }

  private void set(String url, Map<QueueAttributeName, String> attributes) {
    client.setQueueAttributes(it -> it.queueUrl(url).attributes(attributes));
  }

  private void awaitVisible(String url, int count) {
    Conditions.await(
        count + " messages in " + url,
        () ->
            queueAttribute(url, QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES)
                .equals(Integer.toString(count)));
  }

  @Test
  void shouldCountEveryReceiveOfABatch() {
    String dead = createQueue("jobs-dlq", Map.of());
    String url = createQueue("jobs", redrive("jobs-dlq", 2));
    set(url, Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "1"));
    send(url, "acme", 10);

    List<Message> received = new ArrayList<>();
    Conditions.await(
        () -> {
          received.addAll(receive(url, 1));
          return queueAttribute(dead, QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES)
              .equals("10");
        });

    assertThat(received).hasSize(20);
    assertThat(receiveExactly(dead, 10))
        .allSatisfy(
            each ->
                assertThat(each.attributesAsStrings())
                    .containsEntry("ApproximateReceiveCount", "3")
                    .containsEntry("DeadLetterQueueSourceArn", ARN + "jobs"));
  }

  /** Vez's own default is a growing backoff, and 20 attempts. */
  @ParameterizedTest
  @ValueSource(strings = {"jobs", "jobs.fifo"})
  void shouldReturnAMessageWithoutBackoffAnyNumberOfTimes(String name) {
    String url = createQueue(name, Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "0"));
    send(url, "acme", 1);
    Message first = receiveOne(url);

    Message last = first;
    for (int count = 2; count <= 25; count++) {
      last = receiveOne(url);
      assertThat(last.attributesAsStrings())
          .containsEntry("ApproximateReceiveCount", Integer.toString(count))
          .containsEntry("SentTimestamp", first.attributesAsStrings().get("SentTimestamp"))
          .containsEntry(FIRST_RECEIVE, first.attributesAsStrings().get(FIRST_RECEIVE));
    }
    String handle = last.receiptHandle();
    client.deleteMessage(it -> it.queueUrl(url).receiptHandle(handle));

    assertThat(receive(url, 0)).isEmpty();
  }

  @Test
  void shouldMoveDeadLettersOfASharedQueueBackToTheirSources() {
    String dead = createQueue("failed", Map.of());
    List<String> sources =
        List.of(createQueue("a", redrive("failed", 1)), createQueue("b", redrive("failed", 1)));
    for (String url : sources) {
      client.sendMessage(it -> it.queueUrl(url).messageBody(url));
      Message message = receiveOne(url);
      setVisibility(url, message, 0);
    }
    awaitVisible(dead, 2);
    assertThat(client.listDeadLetterSourceQueues(it -> it.queueUrl(dead)).queueUrls())
        .isEqualTo(sources);

    client.startMessageMoveTask(it -> it.sourceArn(ARN + "failed"));

    sources.forEach(url -> assertThat(receiveOne(url).body()).isEqualTo(url));
    Conditions.await(() -> moveTask("failed").status().equals("COMPLETED"));
    assertThat(moveTask("failed").approximateNumberOfMessagesMoved()).isEqualTo(2);
    assertError(
        "InvalidParameterValue", () -> client.startMessageMoveTask(it -> it.sourceArn(ARN + "a")));
    assertError(
        "ResourceNotFoundException",
        () -> client.startMessageMoveTask(it -> it.sourceArn(ARN + "missing")));

    send(dead, "acme", 1);
    client.startMessageMoveTask(it -> it.sourceArn(ARN + "failed").destinationArn(ARN + "b"));
    assertThat(receiveOne(sources.getLast()).body()).isEqualTo("job 0");

    set(sources.getFirst(), Map.of(QueueAttributeName.REDRIVE_POLICY, ""));
    assertThat(attributes(sources.getFirst())).doesNotContainKey(QueueAttributeName.REDRIVE_POLICY);
    client.deleteQueue(it -> it.queueUrl(sources.getLast()));
    assertThat(client.listDeadLetterSourceQueues(it -> it.queueUrl(dead)).queueUrls()).isEmpty();
  }

  private ListMessageMoveTasksResultEntry moveTask(String queue) {
    return client.listMessageMoveTasks(it -> it.sourceArn(ARN + queue)).results().getFirst();
  }

  private static void assertError(String code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            SqsException.class,
            failure -> assertThat(failure.awsErrorDetails().errorCode()).isEqualTo(code));
  }

  @Test
  void shouldCreateNoQueueWithInvalidAttributes() {
    String failed = createQueue("failed", Map.of());
    createQueue("jobs", redrive("failed", 1));
    createQueue(
        "closed",
        Map.of(QueueAttributeName.REDRIVE_ALLOW_POLICY, "{\"redrivePermission\": \"denyAll\"}"));

    assertError("InvalidParameterValue", () -> createQueue("x", redrive("missing", 1)));
    assertError("InvalidParameterValue", () -> createQueue("x", redrive("failed", 0)));
    assertError("InvalidParameterValue", () -> createQueue("x", redrive("closed", 1)));
    assertError("InvalidParameterValue", () -> createQueue("x.fifo", redrive("failed", 1)));
    assertError("InvalidParameterValue", () -> set(failed, redrive("jobs", 1)));
    assertError(
        "InvalidAttributeValue",
        () -> createQueue("x", Map.of(QueueAttributeName.FIFO_QUEUE, "true")));
    assertError(
        "InvalidAttributeValue",
        () -> createQueue("x", Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "43201")));
    assertError(
        "InvalidAttributeName",
        () -> createQueue("x", Map.of(QueueAttributeName.CONTENT_BASED_DEDUPLICATION, "true")));
    assertError(
        "InvalidAttributeName",
        () -> client.createQueue(it -> it.queueName("x").attributesWithStrings(Map.of("A", "1"))));

    assertThat(client.listQueues(it -> it.queueNamePrefix("x")).queueUrls()).isEmpty();
  }

  @Test
  void shouldKeepAttributesAndTagsUntilTheQueueIsDeleted() {
    Map<String, String> given =
        Map.of("Policy", "{\"Statement\": []}", "KmsMasterKeyId", "k", "DelaySeconds", "5");
    String url =
        client
            .createQueue(
                it ->
                    it.queueName("jobs")
                        .attributesWithStrings(given)
                        .tags(Map.of("a", "1", "b", "")))
            .queueUrl();
    List.of(
            Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "77"),
            Map.of(QueueAttributeName.MAXIMUM_MESSAGE_SIZE, "2048"),
            Map.of(QueueAttributeName.RECEIVE_MESSAGE_WAIT_TIME_SECONDS, "9"))
        .parallelStream()
        .forEach(each -> set(url, each));
    client.tagQueue(it -> it.queueUrl(url).tags(Map.of("c.d", "3")));
    client.untagQueue(it -> it.queueUrl(url).tagKeys("a", "unknown"));

    assertThat(client.listQueueTags(it -> it.queueUrl(url)).tags())
        .isEqualTo(Map.of("b", "", "c.d", "3"));
    assertThat(
            client
                .getQueueAttributes(it -> it.queueUrl(url).attributeNamesWithStrings("All"))
                .attributesAsStrings())
        .containsAllEntriesOf(given)
        .containsEntry("VisibilityTimeout", "77")
        .containsEntry("MaximumMessageSize", "2048")
        .containsEntry("ReceiveMessageWaitTimeSeconds", "9")
        .containsEntry("MessageRetentionPeriod", "345600")
        .containsEntry("KmsDataKeyReusePeriodSeconds", "300")
        .doesNotContainKeys("RedrivePolicy", "FifoQueue")
        .hasEntrySatisfying("CreatedTimestamp", it -> assertThat(it).hasSize(10));
    assertThat(createQueue("jobs", Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "77")))
        .isEqualTo(url);
    assertThatThrownBy(() -> createQueue("jobs", Map.of(QueueAttributeName.DELAY_SECONDS, "6")))
        .isInstanceOf(QueueNameExistsException.class);

    client.deleteQueue(it -> it.queueUrl(url));
    assertThatThrownBy(() -> client.tagQueue(it -> it.queueUrl(url).tags(Map.of("a", "1"))))
        .isInstanceOf(QueueDoesNotExistException.class);
    createQueue("jobs", Map.of());
    assertThat(client.listQueueTags(it -> it.queueUrl(url)).tags()).isEmpty();
    assertThat(attributes(url))
        .containsEntry(QueueAttributeName.VISIBILITY_TIMEOUT, "30")
        .doesNotContainKey(QueueAttributeName.POLICY);
  }

  private String sendOnce(String url, String group, @Nullable String id, String body) {
    return client
        .sendMessage(
            it ->
                it.queueUrl(url).messageGroupId(group).messageDeduplicationId(id).messageBody(body))
        .messageId();
  }

  @Test
  void shouldDeduplicateByTheScopeAndContentOfTheQueue() {
    String url = createQueue("jobs.fifo", Map.of());
    String first = sendOnce(url, "acme", "invoice-1", "a");
    Message message = receiveOne(url);
    client.deleteMessage(it -> it.queueUrl(url).receiptHandle(message.receiptHandle()));

    assertThat(sendOnce(url, "zenith", "invoice-1", "b")).isEqualTo(first);
    assertThat(sendOnce(url, "acme", "invoice-2", "a")).isNotEqualTo(first);
    assertError("InvalidParameterValue", () -> sendOnce(url, "acme", null, "a"));
    assertError("MissingParameter", () -> sendOnce(url, "", "invoice-3", "a"));
    assertError(
        "InvalidParameterValue", () -> sendOnce(createQueue("jobs", Map.of()), "acme", "1", "a"));

    String grouped =
        createQueue(
            "groups.fifo",
            Map.of(
                QueueAttributeName.DEDUPLICATION_SCOPE, "messageGroup",
                QueueAttributeName.CONTENT_BASED_DEDUPLICATION, "true"));
    String ofAcme = sendOnce(grouped, "acme", null, "a");
    assertThat(sendOnce(grouped, "acme", SHA_256_OF_A, "b")).isEqualTo(ofAcme);
    assertThat(sendOnce(grouped, "zenith", null, "a")).isNotEqualTo(ofAcme);
    assertThat(receiveExactly(grouped, 2))
        .extracting(Message::attributesAsStrings)
        .allSatisfy(it -> assertThat(it).containsEntry("MessageDeduplicationId", SHA_256_OF_A))
        .extracting(it -> Long.parseLong(it.getOrDefault("SequenceNumber", "")))
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void shouldUnblockGroupsAndResetDeduplicationInAPurge() {
    String url = createQueue("jobs.fifo", Map.of());
    String first = sendOnce(url, "acme", "invoice-1", "a");
    sendOnce(url, "acme", "invoice-2", "b");
    Message purged = receiveOne(url);

    client.purgeQueue(it -> it.queueUrl(url));

    assertThat(attributes(url))
        .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE, "0");
    String second = sendOnce(url, "acme", "invoice-1", "a");
    assertThat(sendOnce(url, "acme", "invoice-1", "a")).isEqualTo(second).isNotEqualTo(first);
    client.deleteMessage(it -> it.queueUrl(url).receiptHandle(purged.receiptHandle()));
    assertThat(receiveOne(url).messageId()).isEqualTo(second);
  }

  /** Laravel releases a failed job with this call, and an error would hide the job's exception. */
  @Test
  void shouldIgnoreAChangeOfVisibilityAfterTheTimeout() {
    String url = createQueue("jobs", Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "1"));
    send(url, "acme", 1);
    Message expired = receiveOne(url);
    awaitVisible(url, 1);
    set(url, Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "600"));

    setVisibility(url, expired, 600);
    setVisibility(url, expired, 0);
    assertThat(receiveOne(url).attributesAsStrings()).containsEntry("ApproximateReceiveCount", "2");

    setVisibility(url, expired, 0);
    assertThat(receive(url, 0)).as("the newer delivery keeps the message").isEmpty();
  }

  /** The fastest of several polls, because the machine may be busy. */
  @Test
  @Tag("timing")
  void shouldAnswerAShortPollAtOnceIfNothingCanBeDelivered() {
    String blocked = createQueue("jobs.fifo", Map.of());
    send(blocked, "acme", 2);
    assertThat(receive(blocked, 0)).as("a short poll while a message is pending").hasSize(1);

    for (String url : List.of(createQueue("empty", Map.of()), blocked)) {
      long fastest = Long.MAX_VALUE;
      for (int i = 0; i < 20; i++) {
        long start = System.nanoTime();
        assertThat(client.receiveMessage(it -> it.queueUrl(url)).messages()).isEmpty();
        fastest = Math.min(fastest, System.nanoTime() - start);
      }
      assertThat(Duration.ofNanos(fastest)).isLessThan(Duration.ofMillis(150));
    }
  }

  @Test
  void shouldFilterAttributesAndLimitOnlyTheWholeMessage() {
    String url = createQueue("jobs", Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, "0"));
    MessageAttributeValue large = attribute("String").stringValue("x".repeat(100_000)).build();
    Map<String, MessageAttributeValue> attributes = Map.of("app.trace", large, "other", large);
    client.sendMessage(it -> it.queueUrl(url).messageBody("a").messageAttributes(attributes));

    Map.of(".*", 2, "*", 2, "app.*", 1, "other", 1, "app", 0)
        .forEach(
            (pattern, count) ->
                assertThat(
                        client
                            .receiveMessage(
                                it ->
                                    it.queueUrl(url)
                                        .waitTimeSeconds(20)
                                        .messageAttributeNames(pattern))
                            .messages()
                            .getFirst()
                            .messageAttributes())
                    .as(pattern)
                    .hasSize(count));

    set(url, Map.of(QueueAttributeName.MAXIMUM_MESSAGE_SIZE, "200000"));
    SendMessageBatchResponse batch =
        client.sendMessageBatch(
            it ->
                it.queueUrl(url)
                    .entries(
                        entry("large", "a").messageAttributes(attributes).build(),
                        entry("valid", "a").build(),
                        entry("binary", "\0").build()));
    assertThat(batch.failed())
        .extracting(BatchResultErrorEntry::id)
        .containsExactly("large", "binary");
    assertThat(batch.successful()).singleElement().matches(each -> each.id().equals("valid"));
  }

  private static SendMessageBatchRequestEntry.Builder entry(String id, String body) {
    return SendMessageBatchRequestEntry.builder().id(id).messageBody(body);
  }

  @Test
  void shouldListOnlyTheQueuesThatClientsHaveCreatedInPages() {
    List<String> urls = Stream.of("a", "b", "c").map(it -> createQueue(it, Map.of())).toList();

    assertThat(client.listQueues().queueUrls()).isEqualTo(urls);
    assertThat(client.listQueuesPaginator(it -> it.maxResults(2)))
        .extracting(ListQueuesResponse::queueUrls)
        .containsExactly(urls.subList(0, 2), urls.subList(2, 3));
  }

  @Test
  void shouldLetWorkersAndProducersMakeTheCallsOfTheirStartUp() throws Exception {
    String url = createQueue("jobs", Map.of());
    String other = createQueue("other", Map.of());

    for (String kind : List.of("consume", "produce")) {
      try (SqsClient worker = client(apiKey(kind, "jobs"))) {
        assertThat(worker.listQueues().queueUrls()).containsExactly(url);
        assertThat(worker.getQueueUrl(it -> it.queueName("jobs")).queueUrl()).isEqualTo(url);
        assertThat(worker.createQueue(it -> it.queueName("jobs")).queueUrl()).isEqualTo(url);
        assertThat(
                worker
                    .getQueueAttributes(it -> it.queueUrl(url).attributeNamesWithStrings("All"))
                    .attributesAsStrings())
            .containsEntry("VisibilityTimeout", "30")
            .matches(it -> it.containsKey("ApproximateNumberOfMessages") == kind.equals("consume"));
        if (kind.equals("produce")) {
          assertError(
              "AccessDenied", () -> worker.listMessageMoveTasks(it -> it.sourceArn(ARN + "jobs")));
        }
        Stream.<ThrowingCallable>of(
                () -> worker.getQueueUrl(it -> it.queueName("other")),
                () -> worker.listDeadLetterSourceQueues(it -> it.queueUrl(other)),
                () -> worker.listMessageMoveTasks(it -> it.sourceArn(ARN + "other")),
                () -> worker.listQueueTags(it -> it.queueUrl(url)),
                () -> worker.tagQueue(it -> it.queueUrl(url).tags(Map.of("a", "1"))),
                () -> worker.untagQueue(it -> it.queueUrl(url).tagKeys("a")))
            .forEach(call -> assertError("AccessDenied", call));
      }
    }
  }

  @Test
  void shouldLetTheAdminOfSomeQueuesUseOnlyThose() throws Exception {
    createQueue("failed", Map.of());

    try (SqsClient admin = client(apiKey("admin", "app.*"))) {
      String url = admin.createQueue(it -> it.queueName("app.fifo")).queueUrl();
      send(url, "acme", 2);
      receiveOne(url);
      assertError(
          "AccessDenied",
          () -> admin.createQueue(it -> it.queueName("app.x").attributes(redrive("failed", 1))));
      assertThat(admin.listQueues().queueUrls()).containsExactly(url);
    }
  }

  private String apiKey(String kind, String pattern) throws IOException, InterruptedException {
    try (ApiClient admin = api(ROOT_KEY)) {
      return admin.createApiKey(kind, pattern);
    }
  }

  private void setVisibility(String url, Message message, int seconds) {
    client.changeMessageVisibility(
        it -> it.queueUrl(url).receiptHandle(message.receiptHandle()).visibilityTimeout(seconds));
  }

  @Test
  void shouldDelayMessagesAndCountThemApart() {
    String url =
        createQueue(
            "jobs",
            Map.of(
                QueueAttributeName.DELAY_SECONDS, "900",
                QueueAttributeName.RECEIVE_MESSAGE_WAIT_TIME_SECONDS, "20"));
    client.sendMessage(it -> it.queueUrl(url).messageBody("later"));
    client.sendMessage(it -> it.queueUrl(url).messageBody("sooner").delaySeconds(1));
    long sentBefore = System.currentTimeMillis();

    Message message =
        client
            .receiveMessage(it -> it.queueUrl(url).messageSystemAttributeNamesWithStrings("All"))
            .messages()
            .getFirst();

    assertThat(message.body()).isEqualTo("sooner");
    assertThat(Long.parseLong(message.attributesAsStrings().getOrDefault("SentTimestamp", "")))
        .isBetween(sentBefore - 60_000, sentBefore);
    assertThat(attributes(url))
        .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES, "0")
        .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE, "1")
        .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_DELAYED, "1");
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
    assertThatThrownBy(() -> client.removePermission(it -> it.queueUrl(url).label("a")))
        .isInstanceOf(UnsupportedOperationException.class);
    DeleteMessageBatchRequestEntry unknown =
        DeleteMessageBatchRequestEntry.builder().id("a").receiptHandle("x").build();
    DeleteMessageBatchResponse deleted =
        client.deleteMessageBatch(it -> it.queueUrl(url).entries(unknown));
    assertThat(deleted.failed()).extracting(BatchResultErrorEntry::id).containsExactly("a");
  }

  /** Otherwise, the worker would not learn why its messages return. */
  @Test
  void shouldRejectTheReceiptHandleOfAnotherQueue() {
    String url = createQueue("jobs", Map.of());
    String other = createQueue("job", Map.of());
    send(url, "acme", 1);
    String handle = receiveOne(url).receiptHandle();

    assertThatThrownBy(() -> client.deleteMessage(it -> it.queueUrl(other).receiptHandle(handle)))
        .isInstanceOf(ReceiptHandleIsInvalidException.class);
  }

  @Test
  void shouldNotTakeAQueueWithoutOrderForAFifoQueue() throws Exception {
    try (ApiClient admin = api(ROOT_KEY)) {
      admin.call("vez.v1.VezAdmin/Declare", "{'target': {'queue': 'jobs.fifo'}, 'settings': {}}");
    }

    assertThatThrownBy(
            () -> createQueue("jobs.fifo", Map.of(QueueAttributeName.FIFO_QUEUE, "true")))
        .isInstanceOf(QueueNameExistsException.class);
  }

  /** Otherwise, the client would send the message again. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'MessageAttributes': {'a': {'DataType': 'Binary', 'BinaryValue': '!'}}",
        "'MessageAttributes': {'a': 3}",
        "'MessageAttributes': {'a': {'DataType': 'String', 'StringValue': '\\b'}}",
        "'MessageBody': 'half of an emoji: \\ud83d'",
        "'MessageSystemAttributes': {'a': {'DataType': 'Binary', 'BinaryValue': '!'}}",
      })
  void shouldStoreNoMessageThatItRejects(String attributes) throws Exception {
    String url = createQueue("jobs", Map.of());
    String message = "{'QueueUrl': '" + url + "', 'MessageBody': 'x', " + attributes + "}";
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(url))
              .header("X-Amz-Target", "AmazonSQS.SendMessage")
              .header("X-Amz-Security-Token", ROOT_KEY)
              .header("Content-Type", "application/x-amz-json-1.0")
              .POST(BodyPublishers.ofString(message.replace('\'', '"')))
              .build();

      assertThat(http.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(400);
    }
    assertThat(receive(url, 0)).isEmpty();
  }

  /** The SDKs encode binary values themselves, so they cannot send this request. */
  @Test
  void shouldFailOnlyTheEntryOfABatchWithInvalidBase64() throws Exception {
    String url = createQueue("jobs", Map.of());
    String batch =
        """
        {"QueueUrl": "%s", "Entries": [
          {"Id": "invalid", "MessageBody": "x",
           "MessageAttributes": {"a": {"DataType": "Binary", "BinaryValue": "!"}}},
          {"Id": "valid", "MessageBody": "y"}]}
        """
            .formatted(url);
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(url))
              .header("X-Amz-Target", "AmazonSQS.SendMessageBatch")
              .header("X-Amz-Security-Token", ROOT_KEY)
              .header("Content-Type", "application/x-amz-json-1.0")
              .POST(BodyPublishers.ofString(batch))
              .build();

      assertThat(http.send(request, BodyHandlers.ofString()).body())
          .contains("\"Failed\":[{\"Id\":\"invalid\"", "Invalid Base64");
    }
    assertThat(receive(url, 20)).singleElement().matches(each -> each.body().equals("y"));
  }

  /** For programs that start workers when messages wait. */
  @Test
  void shouldShowAttributesToViewers() throws IOException, InterruptedException {
    String url = createQueue("jobs", Map.of(QueueAttributeName.DELAY_SECONDS, "5"));

    try (SqsClient viewer = client(apiKey("view", "jobs"))) {
      assertThat(viewer.listQueues().queueUrls()).containsExactly(url);
      assertThat(
              viewer
                  .getQueueAttributes(it -> it.queueUrl(url).attributeNames(QueueAttributeName.ALL))
                  .attributes())
          .containsEntry(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES, "0")
          .containsEntry(QueueAttributeName.DELAY_SECONDS, "5");
    }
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
              SdkServiceException.class, failure -> assertThat(failure.statusCode()).isEqualTo(403))
          .hasMessageContaining("session token");
    }
  }

  @Test
  void shouldDeclareAttributesAsSettingsAndKeepTheOthers() throws Exception {
    String url = createQueue("jobs.fifo", Map.of(QueueAttributeName.DELAY_SECONDS, "5"));
    client.setQueueAttributes(
        it ->
            it.queueUrl(url).attributes(Map.of(QueueAttributeName.MESSAGE_RETENTION_PERIOD, "60")));

    try (ApiClient admin = api(ROOT_KEY)) {
      JsonObject declared =
          admin
              .call("vez.v1.VezAdmin/GetSettings", "{'queue': 'jobs.fifo'}")
              .getAsJsonObject("declared");
      declared.remove("attributes");
      assertThat(declared)
          .isEqualTo(
              JsonParser.parseString(
                  """
              {"delayMs": "5000", "ttlMs": "60000", "idempotencyScope": "queue", "keepOrder": true,
               "retryDelaysMs": ["0"], "maxAttempts": 0, "idempotencyWindowMs": "300000",
               "perTenant": {"concurrency": 1}}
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
    String url = createQueue("bound.fifo", Map.of());
    String key;
    try (ApiClient admin = api(ROOT_KEY)) {
      admin.call(
          "vez.v1.VezAdmin/Override",
          "{'target': {'queue': 'bound.fifo'}, 'settings': {'sharedLimits': ['customer:{tenant}']}}");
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
              acme.sendMessage(
                      it ->
                          it.queueUrl(url)
                              .messageBody("a")
                              .messageGroupId("acme")
                              .messageDeduplicationId("1"))
                  .messageId())
          .isNotEqualTo(ofZenith);
      List<ThrowingCallable> forbidden =
          List.of(
              () ->
                  acme.sendMessage(
                      it ->
                          it.queueUrl(url)
                              .messageBody("a")
                              .messageGroupId("zenith")
                              .messageDeduplicationId("2")),
              () -> acme.receiveMessage(it -> it.queueUrl(url)),
              () ->
                  acme.getQueueAttributes(
                      it ->
                          it.queueUrl(url)
                              .attributeNames(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES)),
              () -> acme.setQueueAttributes(it -> it.queueUrl(url).attributes(Map.of())),
              () -> acme.createQueue(it -> it.queueName("new")),
              () -> acme.purgeQueue(it -> it.queueUrl(url)));
      for (ThrowingCallable call : forbidden) {
        assertThatThrownBy(call)
            .isInstanceOfSatisfying(
                SdkServiceException.class,
                failure -> assertThat(failure.statusCode()).isEqualTo(403));
      }
    }
    try (ApiClient acme = api(key)) {
      acme.call("fila.v1.FilaService/Enqueue", "{'queue': 'bound.fifo'}");
      assertThat(
              acme.call(
                      "vez.v1.VezService/PublishMessages",
                      "{'queue': 'bound.fifo', 'messages': [{'tenant': 'zenith'}]}")
                  .toString())
          .contains("bound to the tenant");
    }
    // The fields 11 and 12 would be the tenant and the limits in vez.v1.
    try (TestClient acme = TestClient.of(broker.address(), broker.options().withApiKey(key))) {
      byte[] forged =
          NewMessage.newBuilder()
              .setTenant("zenith")
              .putLimits("customer:zenith", 9)
              .build()
              .toByteArray();
      EnqueueRequest request =
          EnqueueRequest.parseFrom(forged).toBuilder().setQueue("bound.fifo").build();
      join(acme.call(FilaServiceGrpc.getEnqueueMethod(), request));
    }

    try (ApiClient admin = api(ROOT_KEY)) {
      assertThat(
              admin
                  .call("vez.v1.VezAdmin/PeekMessages", "{'queue': 'bound.fifo'}")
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
    return ApiClient.withKey(broker, apiKey);
  }
}
