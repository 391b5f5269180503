package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** SQS clients at different nodes of a cluster with TLS and API keys. */
@Tag("cluster")
@Timeout(120)
@Tag("long")
final class SqsClusterIT {

  @Test
  void shouldReceiveAtOneNodeWhatWasSentToAnother(@TempDir Path folder) throws IOException {
    try (SecureCluster cluster = new SecureCluster(folder);
        SqsClient first = cluster.client(1);
        SqsClient second = cluster.client(2);
        SqsClient third = cluster.client(3)) {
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
