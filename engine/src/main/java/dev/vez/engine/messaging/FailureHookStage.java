package dev.vez.engine.messaging;

import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.hooks.HookTask;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.engine.hooks.QueueScript;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Nacks messages of queues with an {@code on_failure} script. The script does not run on the group
 * thread, so the lease may end before the verdict is proposed. The nack is therefore valid only for
 * the lease that the script has seen.
 */
final class FailureHookStage {

  /**
   * Matches no lease, unlike {@link LeaseId#NONE}, which matches any: the first entry of a log
   * creates none. A lease that has begun meanwhile must not end without its script.
   */
  static final LeaseId UNMATCHABLE = new LeaseId(1, 0);

  private final HookThreadPool threads;
  private final ScriptRunner runner;

  FailureHookStage(HookThreadPool threads, ScriptRunner runner) {
    this.threads = threads;
    this.runner = runner;
  }

  /**
   * Nacks a message.
   *
   * @param unjudged the nack, whose verdict is replaced by the script's verdict
   */
  CompletionStage<Result<Settled>> nack(
      QueueDescriptor queue,
      QueueScript<FailureHook> script,
      QueueRuntime group,
      NackMessage unjudged) {
    Nack nack = new Nack(queue, script, group, unjudged);
    nack.start();
    return nack.answer;
  }

  private final class Nack {

    private final QueueDescriptor queue;
    private final QueueScript<FailureHook> script;
    private final QueueRuntime group;
    private final NackMessage unjudged;
    private final MessageId message;
    private final LeaseId named;
    private final CompletableFuture<Result<Settled>> answer = new CompletableFuture<>();

    Nack(
        QueueDescriptor queue,
        QueueScript<FailureHook> script,
        QueueRuntime group,
        NackMessage unjudged) {
      this.queue = queue;
      this.script = script;
      this.group = group;
      this.unjudged = unjudged;
      this.message = unjudged.message();
      this.named = unjudged.lease();
    }

    void start() {
      CompletableFuture<Void> _ =
          group
              .<Optional<LeaseRecord>>ask(queries -> queries.lease(queue.id(), message))
              .thenAccept(this::onLease);
    }

    private void onLease(Result<Optional<LeaseRecord>> result) {
      switch (result) {
        case Result.Rejected<Optional<LeaseRecord>>(var reason) -> refuse(reason);
        case Result.Accepted<Optional<LeaseRecord>>(var lease) -> {
          boolean isHeld =
              lease.isPresent() && (named.equals(LeaseId.NONE) || named.equals(lease.get().id()));
          if (!isHeld) {
            // The group decides. This node may be a deposed leader whose state is outdated, and
            // then the command is not committed.
            propose(named.equals(LeaseId.NONE) ? UNMATCHABLE : named, new NackVerdict.Backoff());
          } else {
            threads.enter(new Task(this, lease.get()));
          }
        }
      }
    }

    /** Reads the payload only now, so that nacks that wait need little memory. */
    void run(LeaseRecord lease) {
      group
          .readPayload(lease.queue(), lease.message(), lease.id())
          .ifPresentOrElse(
              payload -> judge(lease, payload),
              () -> propose(lease.id(), new NackVerdict.Backoff())); // The group rejects it.
    }

    private void judge(LeaseRecord lease, Bytes payload) {
      MessageContent content = new MessageContent(payload);
      FailureHook.Input input =
          new FailureHook.Input(
              queue.name(),
              message,
              content.headers(),
              lease.message().nextAttempt(),
              unjudged.error(),
              unjudged.kind(),
              content.requestedTenant(),
              content.limits(),
              content.type());
      NackVerdict verdict =
          switch (runner.run(script, hook -> hook.run(input, script::warn))) {
            case HookResult.Decided<NackVerdict>(var decided) ->
                Verdicts.restricted(decided, queue);
            case HookResult.Failed<NackVerdict> _ -> new NackVerdict.Backoff();
          };
      propose(lease.id(), verdict);
    }

    private void propose(LeaseId lease, NackVerdict verdict) {
      PendingSettlement.Nack call =
          new PendingSettlement.Nack(queue, unjudged.judged(lease, verdict));
      CompletionStage<Void> _ = call.thenAccept(answer::complete);
      group.submit(call);
    }

    void refuse(Rejection reason) {
      answer.complete(Result.rejected(reason));
    }
  }

  /** A nack that waits for its script. */
  private record Task(Nack nack, LeaseRecord lease) implements HookTask {

    @Override
    public Client.OfQueue queue() {
      return nack.queue.qualifiedId();
    }

    @Override
    public Client client() {
      return nack.queue.client();
    }

    /** The message determines the origin, because nacks of different messages need no order. */
    @Override
    public long origin() {
      return nack.message.low();
    }

    @Override
    public void run() {
      nack.run(lease);
    }

    @Override
    public void refused(Rejection reason) {
      nack.refuse(reason);
    }
  }
}
