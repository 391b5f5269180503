package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code vez batch} with a real broker. */
final class BatchCommandsIT {
  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldReleaseTheFollowUpOfAClosedBatch() {
    Broker broker = brokers.shared();
    String jobs = Brokers.newQueue();
    outputOf(broker.invoke("queue", "create", jobs));
    String batch =
        outputOf(
                broker.invoke(
                    "batch", "open", jobs, "all done", "--unique-key=a/b", "--tenant=acme"))
            .strip();

    assertThat(outputOf(broker.invoke("batch", "add", batch, jobs, "one", "two", "--tenant=acme")))
        .hasLineCount(2);
    assertThat(errorOf(broker.invoke("batch", "add", batch, jobs, "other tenant")))
        .contains("the batch is no longer open", "--tenant is wrong");
    assertThat(broker.invoke("batch", "close", jobs).err()).contains("must be QUEUE/ID/KEY");
    assertThat(errorOf(broker.invoke("batch", "close", batch))).contains("--tenant is wrong");
    outputOf(broker.invoke("batch", "close", batch, "--tenant=acme"));

    assertThat(outputOf(broker.invoke("consume", jobs, "--count=3")))
        .containsSubsequence("one", "two", "all done");
  }
}
