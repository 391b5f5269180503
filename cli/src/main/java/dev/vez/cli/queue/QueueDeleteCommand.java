package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Confirmation;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.protos.vez.v1.DeleteQueueRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code vez queue delete}. */
@Command(
    name = "delete",
    description = {
      "Permanently deletes a queue, its dead-letter queue and all their messages.",
      "Overrides of limits, weights and pauses remain, and apply to the next queue with this name. Reset them first if they should not."
    },
    footer = {"", "Example:", "  vez queue delete orders --yes"})
final class QueueDeleteCommand extends BrokerCommand {

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String name = "";

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected void check() {
    confirmation.require(
        name.endsWith(Catalogue.DEAD_LETTER_SUFFIX)
            ? ("Delete the dead-letter queue \"%s\" and all its messages, so that failed"
                    + " messages are retried indefinitely?")
                .formatted(name)
            : "%sDelete queue \"%s\", its dead-letter queue and all their messages, including scheduled and running ones?"
                .formatted(JobTexts.deletionWarning(name), name));
  }

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getDeleteQueueMethod(),
            DeleteQueueRequest.newBuilder().setQueue(name).build()),
        "Deleted queue \"" + name + "\"");
    if (name.endsWith(Catalogue.DEAD_LETTER_SUFFIX)) {
      err()
          .printf(
              "Note: until you create \"%s\" again, failed messages of \"%s\" are retried"
                  + " indefinitely%n",
              name, name.substring(0, name.length() - Catalogue.DEAD_LETTER_SUFFIX.length()));
    }
  }
}
