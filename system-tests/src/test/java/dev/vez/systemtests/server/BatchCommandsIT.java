package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.address;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code vez batch} with a real broker. */
final class BatchCommandsIT {
  @TempDir private Path folder;

  @Test
  void shouldReleaseTheFollowUpOfAClosedBatch() {
    try (VezServer server = VezServer.start(TestConfig.in(folder))) {
      String at = "--addr=" + address(server);
      outputOf(vez(at, "queue", "create", "jobs"));
      String batch =
          outputOf(
                  vez(at, "batch", "open", "jobs", "all done", "--unique-key=a/b", "--tenant=acme"))
              .strip();

      assertThat(outputOf(vez(at, "batch", "add", batch, "jobs", "one", "two", "--tenant=acme")))
          .hasLineCount(2);
      assertThat(errorOf(vez(at, "batch", "add", batch, "jobs", "other tenant")))
          .contains("the batch is no longer open", "--tenant is wrong");
      assertThat(vez(at, "batch", "close", "jobs").err()).contains("must be QUEUE/ID/KEY");
      assertThat(errorOf(vez(at, "batch", "close", batch))).contains("--tenant is wrong");
      outputOf(vez(at, "batch", "close", batch, "--tenant=acme"));

      assertThat(outputOf(vez(at, "consume", "jobs", "--count=3")))
          .containsSubsequence("one", "two", "all done");
    }
  }
}
