package dev.vez.cli.queue;

import com.google.protobuf.ByteString;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerOptions;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.Confirmation;
import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.Polling;
import dev.vez.cli.support.TerminalText;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.BatchAction;
import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.ChangeBatchRequest;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.ErrorReason;
import dev.vez.protos.vez.v1.ListBatchMembersRequest;
import dev.vez.protos.vez.v1.ListBatchMembersResponse;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.OnConflict;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.RetryKey;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez batch}: opens, fills, closes and repairs a batch of jobs. */
@Command(
    name = "batch",
    description = "Runs a follow-up once all jobs of a batch have finished.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BatchCommand.Open.class,
      BatchCommand.Add.class,
      BatchCommand.Close.class,
      BatchCommand.Members.class,
      BatchCommand.Release.class
    },
    footer = {
      "",
      "Example:",
      "  batch=$(vez batch open mail 'done' --unique-key import-7 --tenant acme)",
      "  vez batch add $batch rows 'row 1' 'row 2' --tenant acme",
      "  vez batch close $batch --tenant acme"
    })
public final class BatchCommand {

  /** Replaces the ID of a skipped batch, so that a script cannot change the existing batch. */
  private static final String SKIPPED = "skipped";

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;

  /** Base class of the subcommands. */
  abstract static class OfTenant extends BrokerCommand {
    @Option(
        names = "--tenant",
        paramLabel = "TENANT",
        description = "The tenant of the follow-up and of all members.")
    String tenant = "";

    /** Publishes a message. The result may be a rejection. */
    final PublishResult publish(
        BrokerSession session, String queue, String payload, NewMessage.Builder message) {
      message.setTenant(tenant).setPayload(ByteString.copyFromUtf8(payload));
      RetryKey.Builder retry =
          RetryKey.newBuilder()
              .setKey(UUID.randomUUID().toString())
              .setWindowMs(session.retryTimeout().toMillis());
      PublishRequest request =
          PublishRequest.newBuilder().setQueue(queue).addMessages(message).setRetry(retry).build();
      return session
          .callRepeatable(VezServiceGrpc.getPublishMessagesMethod(), request)
          .getResults(0);
    }

    static PublishResult requireAccepted(PublishResult result) {
      if (result.hasFailure()) {
        boolean isClosed = result.getFailure().getReason().equals(ErrorReason.BATCH_CLOSED.name());
        throw new CommandFailure(
            TerminalText.of(result.getFailure().getMessage())
                + (isClosed ? "; or --tenant is wrong" : ""));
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
    String text = "";

    BatchRef batch = BatchRef.getDefaultInstance();

    @Override
    protected final void run(BrokerSession session) {
      if (batch.getMessageId().equals(SKIPPED)) {
        note("Nothing to do: the batch was skipped");
      } else {
        runOnBatch(session);
      }
    }

    abstract void runOnBatch(BrokerSession session);

    @Override
    protected void check() {
      String[] parts = text.split("/", 3);
      if (parts.length < 3) {
        throw usageError("BATCH must be QUEUE/ID/KEY, as printed by `vez batch open`");
      }
      batch =
          BatchRef.newBuilder()
              .setQueue(parts[0])
              .setMessageId(parts[1])
              .setUniqueKey(parts[2])
              .build();
    }
  }

  /** A subcommand that operators can also give a queue and a key, because they lack the ID. */
  abstract static class OfBatchOrKey extends OfBatch {

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "KEY",
        description = "Unique key of the batch. BATCH is then the queue of its follow-up.")
    private @Nullable String key;

    @Override
    protected void check() {
      if (key == null) {
        super.check();
      } else {
        batch = BatchRef.newBuilder().setQueue(text).setUniqueKey(key).build();
      }
    }

    final void apply(BrokerSession session, BatchAction action, String done) {
      ChangeBatchRequest request =
          ChangeBatchRequest.newBuilder()
              .setQueue(batch.getQueue())
              .setTenant(tenant)
              .setUniqueKey(batch.getUniqueKey())
              .setMessageId(batch.getMessageId())
              .setAction(action)
              .build();
      print(
          session.call(VezAdminGrpc.getChangeBatchMethod(), request),
          done + " batch " + TerminalText.of(batch.getUniqueKey()));
    }
  }

  /** {@code vez batch open}. */
  @Command(
      name = "open",
      description = "Publishes the follow-up of a new batch, and prints the batch.",
      footer = {"", "Example: vez batch open mail 'done' --unique-key import-7 --tenant acme"})
  static final class Open extends OfTenant {
    /** A batch never replaces another. */
    enum Conflict {
      FAIL,
      SKIP
    }

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue of the follow-up.")
    private String queue = "";

    @Parameters(
        index = "1",
        paramLabel = "PAYLOAD",
        description = "Payload of the follow-up, as text.")
    private String payload = "";

    @Option(
        names = "--unique-key",
        paramLabel = "KEY",
        description = "Key for `vez lookup` and `vez cancel` (default: a random one).")
    private @Nullable String uniqueKey;

    @Option(
        names = "--on-conflict",
        paramLabel = "ACTION",
        description =
            "If an unfinished batch holds the key: fail (default) or skip. For a skipped batch,"
                + " `vez batch add` and `vez batch close` do nothing and succeed.")
    private @Nullable Conflict onConflict;

    @Option(names = "--type", paramLabel = "TYPE", description = "Job type of the follow-up.")
    private String type = "";

    @Option(
        names = "--batch-timeout",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description =
            "If the open batch gets no new member for this long, cancel its members and"
                + " dead-letter the follow-up (default: 7d).")
    private Duration timeout = Duration.ofDays(7);

    @Override
    protected void check() {
      if (onConflict != null && uniqueKey == null) {
        throw usageError("--on-conflict requires --unique-key");
      }
      if (timeout.toMillis() < 1) {
        throw usageError("--batch-timeout must be at least 1ms");
      }
    }

    @Override
    protected void run(BrokerSession session) {
      NewMessage.Builder followUp =
          NewMessage.newBuilder()
              .setType(type)
              .setUniqueKey(uniqueKey == null ? UUID.randomUUID().toString() : uniqueKey)
              .setBatchTimeoutMs(timeout.toMillis());
      if (onConflict == Conflict.SKIP) {
        followUp.setOnConflict(OnConflict.ON_CONFLICT_SKIP);
      }
      PublishResult result = requireAccepted(publish(session, queue, payload, followUp));
      String key = result.getUniqueKey();
      String id = result.getMessageId();
      if (result.getStatus() == PublishStatus.PUBLISH_STATUS_SKIPPED) {
        note("Skipped: an unfinished batch already holds the key \"" + TerminalText.of(key) + "\"");
        id = SKIPPED;
      }
      print(
          BatchRef.newBuilder().setQueue(queue).setUniqueKey(key).setMessageId(id).build(),
          String.join("/", queue, id, key));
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

    @Option(names = "--type", paramLabel = "TYPE", description = "Job type of the members.")
    private String type = "";

    @Option(
        names = "--wait",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description = "How long each member waits if the tenant's backlog is full (default: 1m).")
    private Duration wait = Duration.ofMinutes(1);

    private boolean hasWaited;

    @Override
    void runOnBatch(BrokerSession session) {
      for (String payload : payloads) {
        PublishResult member = requireAccepted(publishWithBackpressure(session, payload));
        print(member, member.getMessageId());
      }
    }

    private PublishResult publishWithBackpressure(BrokerSession session, String payload) {
      long start = System.nanoTime();
      while (true) {
        PublishResult result =
            publish(session, queue, payload, NewMessage.newBuilder().setType(type).setBatch(batch));
        if (!result.getFailure().getReason().equals(ErrorReason.TENANT_BACKLOG_FULL.name())
            || !wait.minusNanos(System.nanoTime() - start).isPositive()) {
          return result;
        }
        if (!hasWaited) {
          hasWaited = true;
          note("The tenant's backlog is full; waiting for workers");
        }
        Polling.pause();
      }
    }
  }

  /** {@code vez batch close}. */
  @Command(
      name = "close",
      description = {
        "Closes a batch. Its follow-up runs once all members have finished.",
        "Fails if the batch has timed out, or was cancelled or purged."
      },
      footer = {"", "Example: vez batch close $batch --tenant acme"})
  static final class Close extends OfBatchOrKey {
    @Override
    void runOnBatch(BrokerSession session) {
      if (batch.getMessageId().isEmpty()) {
        apply(session, BatchAction.BATCH_ACTION_CLOSE, "Closed");
        return;
      }
      CloseBatchRequest request =
          CloseBatchRequest.newBuilder().setBatch(batch).setTenant(tenant).build();
      String key = TerminalText.of(batch.getUniqueKey());
      try {
        print(
            session.callRepeatable(VezServiceGrpc.getCloseBatchMethod(), request),
            "Closed batch " + key);
      } catch (CommandFailure failure) {
        if (failure.getCause() instanceof VezException cause
            && ErrorReason.BATCH_CLOSED.name().equals(cause.reason())) {
          throw new CommandFailure(
              "cannot close batch "
                  + key
                  + ": it has timed out, was cancelled or purged, or --tenant is wrong",
              cause);
        }
        throw failure;
      }
    }
  }

  @Command(
      name = "members",
      description = "Shows where the unfinished members of a batch are.",
      footer = {"", "Example: vez batch members mail import-7 --tenant acme"})
  static final class Members extends OfBatchOrKey {
    @Override
    void runOnBatch(BrokerSession session) {
      ListBatchMembersRequest request =
          ListBatchMembersRequest.newBuilder()
              .setQueue(batch.getQueue())
              .setTenant(tenant)
              .setUniqueKey(batch.getUniqueKey())
              .build();
      print(session.call(VezAdminGrpc.getListBatchMembersMethod(), request), this::printForPeople);
    }

    private void printForPeople(ListBatchMembersResponse found) {
      Columns table = Columns.ofTexts("ID", "QUEUE", "STATE", "ATTEMPTS");
      for (var each : found.getMembersList()) {
        String state = each.getState().name().replace("MESSAGE_STATE_", "");
        table.row(
            each.getMessageId(),
            each.getQueue(),
            state.toLowerCase(Locale.ROOT),
            each.getAttempts());
      }
      table.print(out());
      out()
          .printf(
              "Found %d of %d unfinished members.%n",
              found.getMembersCount(), found.getUnfinished());
      if (found.getMembersCount() < found.getUnfinished()) {
        out()
            .println(
                found.getTruncated()
                    ? "The search has reached its limit."
                    : "The others have just moved, or their queue was deleted or is hidden from this API key.");
      }
    }
  }

  @Command(
      name = "release",
      description = "Cancels the unfinished members of a batch, and runs its follow-up now.",
      footer = {"", "Example: vez batch release mail import-7 --tenant acme"})
  static final class Release extends OfBatchOrKey {

    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    protected void check() {
      super.check();
      confirmation.require(
          "Cancel the unfinished members of batch %s, and run its follow-up now?"
              .formatted(TerminalText.of(batch.getUniqueKey())));
    }

    @Override
    void runOnBatch(BrokerSession session) {
      apply(session, BatchAction.BATCH_ACTION_RELEASE, "Released the follow-up of");
    }
  }
}
