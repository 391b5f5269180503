package dev.vez.systemtests.http;

import static dev.vez.systemtests.harness.Broker.ROOT_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** SQS clients at different nodes of a cluster with TLS and API keys. */
@Timeout(120)
@Tag("clients")
final class SqsClusterIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldReceiveAtOneNodeWhatWasSentToAnother() {
    Cluster cluster =
        brokers.cluster(3).each(node -> node.withHttp().withTls().withApiKey()).start();
    try (SqsClient first = Sqs.client(cluster.node(1), ROOT_KEY);
        SqsClient second = Sqs.client(cluster.node(2), ROOT_KEY);
        SqsClient third = Sqs.client(cluster.node(3), ROOT_KEY)) {
      String url = second.createQueue(it -> it.queueName("jobs")).queueUrl();
      second.sendMessage(it -> it.queueUrl(url).messageBody("hello"));
      List<Message> received =
          third.receiveMessage(it -> it.queueUrl(url).waitTimeSeconds(20)).messages();

      assertThat(received).extracting(Message::body).containsExactly("hello");
      first.deleteMessage(
          it -> it.queueUrl(url).receiptHandle(received.getFirst().receiptHandle()));
      assertThat(
              second
                  .getQueueAttributes(it -> it.queueUrl(url).attributeNamesWithStrings("All"))
                  .attributesAsStrings())
          .containsEntry("ApproximateNumberOfMessages", "0")
          .containsEntry("ApproximateNumberOfMessagesNotVisible", "0");
    }
  }
}
