package dev.vez.engine.messaging;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.WorkReport;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A request to settle messages with one command: any number of acks, or one other settlement; or to
 * cancel messages.
 */
abstract class PendingSettlement<T> extends PendingRequest<T> {

  /** Approximate size of an amount in a log entry, without its shared limit. */
  private static final int AMOUNT_BYTES = 16;

  final QueueDescriptor queue;
  private final Command command;

  private PendingSettlement(QueueDescriptor queue, Command command) {
    this.queue = queue;
    this.command = command;
  }

  @Override
  public final Client client() {
    return queue.client();
  }

  @Override
  public final Command command() {
    return command;
  }

  final QueueDescriptor queue() {
    return queue;
  }

  final Rejection leaseNotFound(MessageId message) {
    return new Rejection.LeaseNotFound(queue.name(), message.toString());
  }

  final Rejection leaseLost(MessageId message) {
    return new Rejection.LeaseLost(queue.name(), message.toString());
  }

  final Rejection queueNotFound() {
    return new Rejection.QueueNotFound(queue.name());
  }

  /** Returns the approximate size of the amounts and the result in a report. */
  static int sizeOf(WorkReport report) {
    int bytes = report.result().size();
    for (LimitAmount used : report.used()) {
      bytes += AMOUNT_BYTES + used.sharedLimit().length();
    }
    return bytes;
  }

  /**
   * Acks of leased messages. An ack whose lease has expired is <em>late</em>: it removes the
   * message from wherever it waits, unless the message has been delivered again.
   */
  static final class Acks extends PendingSettlement<List<Result<Settled>>> {

    private static final Result<Settled> ACKED = Result.accepted(Settled.APPLIED);

    /** Approximate size of an ack in a log entry. */
    private static final int ACK_BYTES = 32;

    /** An ack takes less work than a message, so several count as one. */
    private static final int ACKS_PER_MESSAGE = 2;

    private final List<Settlement.Ack> acks;
    private final boolean canWait;
    private final QueueRuntime group;

    /** The late acks among them, by their index. */
    private final Map<Integer, LateAck> late = new HashMap<>(0);

    private boolean isRepeated;

    Acks(QueueDescriptor queue, List<Settlement.Ack> acks, boolean canWait, QueueRuntime group) {
      super(queue, command(queue, acks));
      this.acks = acks;
      this.canWait = canWait;
      this.group = group;
    }

    /**
     * Submits the acks. Late acks go first, so that the credit that a consumer grants together with
     * them cannot deliver the same messages again.
     */
    CompletionStage<Result<List<Result<Settled>>>> submit() {
      for (int i = 0; i < acks.size(); i++) {
        AckReturnedMessage returned = group.findReturned(queue().id(), acks.get(i).message());
        if (returned != null) {
          LateAck request = new LateAck(queue(), returned.with(acks.get(i).report().result()));
          late.put(i, request);
          group.submit(request);
        }
      }
      group.submit(this);
      return this;
    }

    @Override
    public boolean canWait() {
      return canWait;
    }

    private static AckMessages command(QueueDescriptor queue, List<Settlement.Ack> acks) {
      List<WorkReport> reports =
          acks.stream().allMatch(ack -> ack.report().equals(WorkReport.NONE))
              ? List.of()
              : acks.stream().map(Settlement.Ack::report).toList();
      return new AckMessages(
          queue.id(), acks.stream().map(Settlement.Ack::message).toList(), reports);
    }

    @Override
    public int bytes() {
      int bytes = COMMAND_BYTES + acks.size() * ACK_BYTES;
      for (Settlement.Ack ack : acks) {
        bytes += sizeOf(ack.report());
      }
      return bytes;
    }

    @Override
    public int messages() {
      return 1 + acks.size() / ACKS_PER_MESSAGE;
    }

    @Override
    public void answered(CommandOutcome outcome) {
      switch ((AckMessages.Outcome) outcome) {
        case AckMessages.PerMessage(var outcomes) -> {
          List<Result<Settled>> results = new ArrayList<>(outcomes.size());
          List<Integer> missed = new ArrayList<>(0);
          for (int i = 0; i < outcomes.size(); i++) {
            results.add(result(i, outcomes.get(i)));
            if (results.getLast() instanceof Result.Rejected(Rejection.LeaseNotFound _)) {
              missed.add(i);
            }
          }
          if (missed.isEmpty() || isRepeated) {
            accept(results);
          } else {
            ackAgain(missed, results);
          }
        }
        case CommandOutcome.QueueNotFound() -> refused(queueNotFound());
      }
    }

    /** Reports the results of late acks, which an earlier log entry may already have applied. */
    @Override
    public void refused(Rejection reason) {
      var _ =
          CompletableFuture.allOf(late.values().toArray(CompletableFuture<?>[]::new))
              .thenRun(
                  () -> {
                    Result<Settled> refusal = Result.rejected(reason);
                    List<Result<Settled>> results =
                        new ArrayList<>(Collections.nCopies(acks.size(), refusal));
                    late.forEach(
                        (at, request) -> {
                          if (request.mayHaveRemovedItsMessage()) {
                            results.set(at, request.join());
                          }
                        });
                    if (results.stream().allMatch(refusal::equals)) {
                      super.refused(reason);
                    } else {
                      accept(results);
                    }
                  });
    }

    private Result<Settled> result(int at, AckMessages.MessageOutcome outcome) {
      MessageId message = acks.get(at).message().id();
      return switch (outcome) {
        case AckMessages.Acked() -> ACKED;
        // A late ack precedes this request in the log, so it has been answered.
        case CommandOutcome.LeaseNotFound() ->
            late.containsKey(at)
                ? late.get(at).getNow(Result.rejected(leaseNotFound(message)))
                : Result.rejected(leaseNotFound(message));
        case CommandOutcome.LeaseLost _ -> Result.rejected(leaseLost(message));
      };
    }

    /**
     * Retries the acks that found no lease. Their leases may have ended after they were submitted,
     * so that the messages are now back in the queue or have been redelivered.
     */
    private void ackAgain(List<Integer> indexes, List<Result<Settled>> results) {
      List<Settlement.Ack> missed = indexes.stream().map(acks::get).toList();
      Acks repeated = new Acks(queue(), missed, /* canWait= */ false, group);
      repeated.isRepeated = true;
      var _ =
          repeated
              .submit()
              .thenAccept(
                  again -> {
                    for (int i = 0; i < indexes.size(); i++) {
                      results.set(
                          indexes.get(i),
                          switch (again) {
                            case Result.Accepted(var each) -> each.get(i);
                            case Result.Rejected(var reason) -> Result.rejected(reason);
                          });
                    }
                    accept(results);
                  });
    }
  }

  /** An ack under a lease that has expired. */
  private static final class LateAck extends PendingSettlement<Settled> {

    private final AckReturnedMessage command;

    LateAck(QueueDescriptor queue, AckReturnedMessage command) {
      super(queue, command);
      this.command = command;
    }

    /** Whether this completed request has succeeded or has an unknown outcome. */
    boolean mayHaveRemovedItsMessage() {
      return !(join() instanceof Result.Rejected(var reason))
          || reason instanceof Rejection.OutcomeUnknown;
    }

    @Override
    public int bytes() {
      return COMMAND_BYTES + command.tenant().length() + command.result().size();
    }

    @Override
    public void answered(CommandOutcome outcome) {
      if (outcome instanceof CommandOutcome.Applied) {
        accept(Settled.APPLIED);
      } else {
        refused(leaseNotFound(command.message()));
      }
    }
  }

  static final class Nack extends PendingSettlement<Settled> {

    private final NackMessage command;

    Nack(QueueDescriptor queue, NackMessage command) {
      super(queue, command);
      this.command = command;
    }

    @Override
    public int bytes() {
      int limitBytes =
          command.verdict() instanceof NackVerdict.Pause(_, var limit, _, _) && limit != null
              ? limit.length()
              : 0;
      return COMMAND_BYTES
          + command.error().length()
          + command.stackTrace().length()
          + command.jobType().length()
          + sizeOf(command.report())
          + limitBytes;
    }

    @Override
    public void answered(CommandOutcome outcome) {
      switch ((NackMessage.Outcome) outcome) {
        case NackMessage.Retried _ -> accept(Settled.RETRYING);
        case NackMessage.Snoozed _, NackMessage.Declined _ -> accept(Settled.POSTPONED);
        case NackMessage.Paused(_, var isCounted) ->
            accept(isCounted ? Settled.RETRYING : Settled.POSTPONED);
        case NackMessage.DeadLettered _ -> accept(Settled.DEAD);
        case NackMessage.Dropped _ -> accept(Settled.DROPPED);
        case NackMessage.UnknownLimit(var limit) -> refused(Verdicts.unknownLimit(limit));
        case CommandOutcome.LeaseNotFound() -> refused(leaseNotFound(command.message()));
        case CommandOutcome.LeaseLost _ -> refused(leaseLost(command.message()));
        case CommandOutcome.QueueNotFound() -> refused(queueNotFound());
      }
    }
  }

  static final class Cancellation extends PendingSettlement<List<CancelMessages.Result>> {

    private static final int ID_BYTES = 24;

    private final int bytes;
    private final List<JobRef> jobs;
    private final String boundTenant;

    Cancellation(QueueDescriptor queue, List<JobRef> jobs, String boundTenant) {
      super(queue, new CancelMessages(queue.id(), jobs));
      this.boundTenant = boundTenant;
      this.jobs = jobs;
      this.bytes =
          COMMAND_BYTES
              + jobs.stream()
                  .mapToInt(job -> ID_BYTES + job.uniqueKey().length() + job.owner().length())
                  .sum();
    }

    @Override
    public String tenant() {
      return boundTenant;
    }

    @Override
    public int bytes() {
      return bytes;
    }

    @Override
    public int messages() {
      return jobs.size();
    }

    @Override
    public void answered(CommandOutcome outcome) {
      switch ((CancelMessages.Outcome) outcome) {
        case CancelMessages.PerKey(var results) -> {
          Rejection problem = PublishRules.missingTenant(queue, jobs.getFirst());
          if (problem != null
              && results.stream().allMatch(CancelMessages.Result.NOT_FOUND::equals)) {
            refused(problem);
          } else {
            accept(results);
          }
        }
        case CancelMessages.Declared() ->
            refused(
                new Rejection.InvalidArgument(
                    jobs.getFirst().uniqueKey().isEmpty() ? "message_ids" : "unique_keys",
                    "a declared schedule cannot be cancelled; remove it from the declaration, or pause it (vez schedule pause)"));
        case CommandOutcome.QueueNotFound() -> refused(queueNotFound());
      }
    }
  }

  static final class BatchClosure extends PendingSettlement<Done> {
    private final BatchRef batch;

    BatchClosure(QueueDescriptor queue, CloseBatch command) {
      super(queue, command);
      this.batch = command.batch();
    }

    /** Producers close a batch once its members are accepted, so the order does not matter. */
    @Override
    public String tenant() {
      return ScopedKey.tenantOf(batch.uniqueKey());
    }

    @Override
    public int bytes() {
      return COMMAND_BYTES + batch.uniqueKey().length();
    }

    @Override
    public void answered(CommandOutcome outcome) {
      switch ((CloseBatch.Outcome) outcome) {
        case CloseBatch.Closed() -> accept(Done.INSTANCE);
        case CloseBatch.Aborted() -> refused(new Rejection.BatchClosed());
      }
    }
  }

  static final class Release extends PendingSettlement<Settled> {

    private final MessageId message;

    Release(QueueDescriptor queue, ReleaseLeases command, MessageId message) {
      super(queue, command);
      this.message = message;
    }

    @Override
    public int bytes() {
      return COMMAND_BYTES;
    }

    @Override
    public void answered(CommandOutcome outcome) {
      if (((ReleaseLeases.Released) outcome).messages() > 0) {
        accept(Settled.APPLIED);
      } else {
        refused(leaseNotFound(message));
      }
    }
  }

  static final class Extension extends PendingSettlement<Settled> {

    private final ExtendLease command;

    Extension(QueueDescriptor queue, ExtendLease command) {
      super(queue, command);
      this.command = command;
    }

    @Override
    public int bytes() {
      return COMMAND_BYTES + (command.progress() == null ? 0 : command.progress().size());
    }

    @Override
    public void answered(CommandOutcome outcome) {
      switch ((ExtendLease.Outcome) outcome) {
        case ExtendLease.Extended extended ->
            accept(extended.isStopped() ? Settled.CANCELLED : Settled.APPLIED);
        case CommandOutcome.LeaseNotFound() -> refused(leaseNotFound(command.message()));
        case CommandOutcome.LeaseLost _ -> refused(leaseLost(command.message()));
        case CommandOutcome.QueueNotFound() -> refused(queueNotFound());
      }
    }
  }

  /** Holds a declaration of schedules. The result is empty if the declaration must be applied. */
  static final class Renewal extends PendingSettlement<Optional<DeclareSchedules.Declared>> {

    Renewal(QueueDescriptor queue, long hash) {
      super(
          queue,
          new DeclareSchedules(
              queue.id(), List.of(), PublishMessages.UNLIMITED, hash, DeclareSchedules.Mode.RENEW));
    }

    @Override
    public int bytes() {
      return COMMAND_BYTES;
    }

    @Override
    public void answered(CommandOutcome outcome) {
      switch (outcome) {
        case DeclareSchedules.Declared declared -> accept(Optional.of(declared));
        case DeclareSchedules.NotCurrent() -> accept(Optional.empty());
        default -> refused(queueNotFound());
      }
    }
  }
}
