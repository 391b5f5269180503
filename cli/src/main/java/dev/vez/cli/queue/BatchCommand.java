package dev.vez.cli.queue;

import com.google.protobuf.ByteString;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerOptions;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.Route;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.JobState;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.RetryKey;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez batch}: opens, fills and closes a batch of jobs. */
@Command(
    name = "batch",
    description = "Runs a follow-up once all jobs of a batch have finished.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {BatchCommand.Open.class, BatchCommand.Add.class, BatchCommand.Close.class},
    footer = {
      "",
      "Example:",
      "  batch=$(vez batch open mail 'import done' --name import-7 --tenant acme)",
      "  vez batch add $batch rows 'row 1' 'row 2' --tenant acme",
      "  vez batch close $batch --tenant acme"
    })
public final class BatchCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;

  /** Base class of the subcommands. */
  abstract static class OfTenant extends BrokerCommand {
    @Option(
        names = "--tenant",
        paramLabel = "TENANT",
        description = "The tenant of the follow-up and of all members.")
    String tenant = "";

    /** Publishes a message, and fails if it is rejected. */
    final PublishResult publish(
        BrokerSession session, String queue, String payload, NewMessage.Builder message) {
      message.setTenant(tenant).setPayload(ByteString.copyFromUtf8(payload));
      RetryKey.Builder retry =
          RetryKey.newBuilder()
              .setKey(UUID.randomUUID().toString())
              .setWindowMs(BrokerSession.SEND_TIMEOUT.toMillis());
      PublishRequest request =
          PublishRequest.newBuilder().setQueue(queue).addMessages(message).setRetry(retry).build();
      PublishResult result =
          session.callRepeatable(VezServiceGrpc.getPublishMessagesMethod(), request).getResults(0);
      if (result.hasFailure()) {
        throw new CommandFailure(TerminalText.of(result.getFailure().getMessage()));
      }
      return result;
    }
  }

  /** A subcommand for a batch that exists. */
  abstract static class OfBatch extends OfTenant {
    @Parameters(
        index = "0",
        paramLabel = "BATCH",
        description = "The batch, as printed by `vez batch open`.")
    private String text = "";

    BatchRef batch = BatchRef.getDefaultInstance();

    @Override
    protected Route route() {
      return new Route.Home(batch.getQueue(), tenant);
    }

    @Override
    protected final void check() {
      String[] parts = text.split("/", 3);
      if (parts.length < 3) {
        throw usageError("BATCH must be QUEUE/ID/NAME, as printed by `vez batch open`");
      }
      batch =
          BatchRef.newBuilder().setQueue(parts[0]).setMessageId(parts[1]).setName(parts[2]).build();
    }
  }

  /** {@code vez batch open}. */
  @Command(
      name = "open",
      description = "Publishes the follow-up of a new batch, and prints the batch.",
      footer = {"", "Example: vez batch open mail 'import done' --name import-7 --tenant acme"})
  static final class Open extends OfTenant {
    @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue of the follow-up.")
    private String queue = "";

    @Parameters(
        index = "1",
        paramLabel = "PAYLOAD",
        description = "Payload of the follow-up, as text.")
    private String payload = "";

    @Option(
        names = "--name",
        paramLabel = "NAME",
        description = "Name for `vez lookup` and `vez cancel` (default: a random one).")
    private @Nullable String name;

    @Option(
        names = "--batch-timeout",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description = "Dead-letter the follow-up if the batch takes longer (default: 7d).")
    private Duration timeout = Duration.ofDays(7);

    @Override
    protected Route route() {
      return new Route.Home(queue, tenant);
    }

    @Override
    protected void check() {
      if (timeout.toMillis() < 1) {
        throw usageError("--batch-timeout must be at least 1ms");
      }
    }

    @Override
    protected void run(BrokerSession session) {
      String chosen = name == null ? UUID.randomUUID().toString() : name;
      String id =
          publish(
                  session,
                  queue,
                  payload,
                  NewMessage.newBuilder().setName(chosen).setBatchTimeoutMs(timeout.toMillis()))
              .getMessageId();
      print(
          BatchRef.newBuilder().setQueue(queue).setName(chosen).setMessageId(id).build(),
          String.join("/", queue, id, chosen));
    }
  }

  /** {@code vez batch add}. */
  @Command(
      name = "add",
      description = "Publishes members of an open batch, and prints their IDs.",
      footer = {"", "Example: vez batch add $batch rows 'row 1' 'row 2' --tenant acme"})
  static final class Add extends OfBatch {
    @Parameters(index = "1", paramLabel = "QUEUE", description = "Queue of the members.")
    private String queue = "";

    @Parameters(
        index = "2..*",
        arity = "1..*",
        paramLabel = "PAYLOAD",
        description = "Payload of a member, as text.")
    private List<String> payloads = new ArrayList<>();

    @Override
    protected void run(BrokerSession session) {
      for (String payload : payloads) {
        PublishResult member =
            publish(session, queue, payload, NewMessage.newBuilder().setBatch(batch));
        print(member, member.getMessageId());
      }
    }
  }

  /** {@code vez batch close}. */
  @Command(
      name = "close",
      description = "Closes a batch. Its follow-up runs once all members have finished.",
      footer = {"", "Example: vez batch close $batch --tenant acme"})
  static final class Close extends OfBatch {
    @Override
    protected void run(BrokerSession session) {
      // Closing succeeds for any name, so a wrong tenant would leave the batch open unnoticed.
      LookupRequest lookup =
          LookupRequest.newBuilder()
              .setQueue(batch.getQueue())
              .setTenant(tenant)
              .setName(batch.getName())
              .build();
      if (session.callRepeatable(VezServiceGrpc.getLookupMethod(), lookup).getState()
          == JobState.JOB_STATE_UNKNOWN) {
        throw new CommandFailure(
            "no batch %s is waiting; it has already finished, or --tenant is wrong"
                .formatted(TerminalText.of(batch.getName())));
      }
      CloseBatchRequest request =
          CloseBatchRequest.newBuilder().setBatch(batch).setTenant(tenant).build();
      print(
          session.callRepeatable(VezServiceGrpc.getCloseBatchMethod(), request),
          "Closed batch " + TerminalText.of(batch.getName()));
    }
  }
}
