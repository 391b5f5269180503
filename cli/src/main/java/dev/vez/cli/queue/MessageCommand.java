package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerOptions;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.Confirmation;
import dev.vez.protos.vez.v1.MessageRequest;
import dev.vez.protos.vez.v1.MessageResponse;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez message}: commands for one message. */
@Command(
    name = "message",
    description = "Shows, retries, dead-letters, redrives or deletes one message.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      MessageCommand.Show.class,
      MessageCommand.Retry.class,
      MessageCommand.Redrive.class,
      MessageCommand.DeadLetter.class,
      MessageCommand.Delete.class
    })
public final class MessageCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;

  /** The broker has no index of all IDs, so these commands search the lists of the queue. */
  abstract static class OfOneMessage extends BrokerCommand {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    String queue = "";

    @Parameters(
        index = "1",
        paramLabel = "ID",
        description =
            "Message ID, or its place as shown in the console or in JSON output, which"
                + " avoids a search.")
    String id = "";

    @Option(
        names = "--tenant",
        paramLabel = "TENANT",
        description = "Search only this tenant's messages; faster in a deep queue.")
    private @Nullable String tenant;

    /** Searches the states with few messages first. */
    final String findPlace(BrokerSession session) {
      if (id.contains(".")) {
        return id;
      }
      for (MessageState state :
          List.of(
              MessageState.MESSAGE_STATE_RUNNING,
              MessageState.MESSAGE_STATE_RETRYING,
              MessageState.MESSAGE_STATE_SCHEDULED,
              MessageState.MESSAGE_STATE_PENDING,
              MessageState.MESSAGE_STATE_WAITING_FOR_BATCH,
              MessageState.MESSAGE_STATE_RECURRING)) {
        PeekMessagesRequest.Builder request =
            PeekMessagesRequest.newBuilder().setQueue(queue).setState(state);
        if (tenant != null) {
          request.setTenant(tenant);
        }
        Optional<PeekedMessage> found =
            session
                .peek(request)
                .filter(each -> each.getMessage().getId().equalsIgnoreCase(id))
                .findFirst();
        if (found.isPresent()) {
          return found.get().getPlace();
        }
      }
      throw notFound();
    }

    final String messageId() {
      return JobTexts.idOf(id);
    }

    final CommandFailure notFound() {
      return new CommandFailure(
          "queue \"%s\" has no message %s; look for dead messages in the dead-letter queue"
              .formatted(queue, messageId()));
    }

    final void change(
        BrokerSession session,
        MethodDescriptor<MessageRequest, MessageResponse> method,
        String done) {
      MessageRequest request =
          MessageRequest.newBuilder().setQueue(queue).setPlace(findPlace(session)).build();
      print(session.call(method, request), done.formatted(messageId()));
    }
  }

  @Command(
      name = "show",
      description = "Shows a message with the stack trace of its last failure.",
      footer = {"", "Example: vez message show orders 01a20b7e-8250-7000-85c8-923e69af1108"})
  static final class Show extends OfOneMessage {

    @Option(names = "--payload", description = "Also show the payload.")
    private boolean payload;

    @Override
    protected void run(BrokerSession session) {
      PeekMessagesRequest request =
          PeekMessagesRequest.newBuilder()
              .setQueue(queue)
              .setPlace(findPlace(session))
              .setPayloads(payload)
              .build();
      print(
          session.call(VezAdminGrpc.getPeekMessagesMethod(), request).getMessagesList().stream()
              .findFirst()
              .orElseThrow(this::notFound),
          message -> QueuePeekCommand.printForPeople(message, payload, out()));
    }
  }

  @Command(
      name = "retry",
      description = "Makes a retrying or scheduled message pending now.",
      footer = {"", "Example: vez message retry orders 01a20b7e-8250-7000-85c8-923e69af1108"})
  static final class Retry extends OfOneMessage {
    @Override
    protected void run(BrokerSession session) {
      change(session, VezAdminGrpc.getRetryMessageMethod(), "Message %s is pending");
    }
  }

  @Command(
      name = "redrive",
      description = "Moves one dead letter back to its queue. QUEUE is the dead-letter queue.",
      footer = {"", "Example: vez message redrive orders.dlq 01a20b7e-8250-7000-85c8-923e69af1108"})
  static final class Redrive extends OfOneMessage {
    @Override
    protected void run(BrokerSession session) {
      change(session, VezAdminGrpc.getRedriveMessageMethod(), "Redrove message %s");
    }
  }

  @Command(
      name = "dead-letter",
      description = "Moves a message that is not running to the dead letters.",
      footer = {"", "Example: vez message dead-letter orders 01a20b7e-8250-7000-85c8-923e69af1108"})
  static final class DeadLetter extends OfOneMessage {
    @Override
    protected void run(BrokerSession session) {
      change(
          session,
          VezAdminGrpc.getDeadLetterMessageMethod(),
          "Moved message %s to the dead letters");
    }
  }

  @Command(
      name = "delete",
      description = {
        "Permanently deletes a message. For a running job, use vez stop --drop.",
        "Deleting a follow-up cancels its batch, and deleting a schedule cancels its run."
      },
      footer = {"", "Example: vez message delete orders 01a20b7e-8250-7000-85c8-923e69af1108"})
  static final class Delete extends OfOneMessage {

    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    protected void check() {
      confirmation.require(
          JobTexts.deletionWarning(queue)
              + "Delete message %s of queue \"%s\"?".formatted(messageId(), queue));
    }

    @Override
    protected void run(BrokerSession session) {
      change(session, VezAdminGrpc.getDeleteMessageMethod(), "Deleted message %s");
    }
  }
}
