package dev.vez.engine.messaging;

import dev.vez.domain.id.QueueId;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.CatalogueView;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.engine.hooks.HookTask;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.engine.hooks.QueueScript;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueVerdict;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@code on_enqueue} script of the queue for each message, and passes the message on with
 * the verdict. Messages of one connection for one queue keep their order. A message for another
 * queue may overtake them, so that slow scripts do not delay it.
 */
final class EnqueueHookStage {

  private final HookThreadPool threads;
  private final ScriptRunner runner;
  private final RequestValidator checks;
  private final QueueGroup group;
  private final CatalogueView catalogue;
  private final MessageIdGenerator ids;
  private final Clock clock;

  EnqueueHookStage(
      HookThreadPool threads,
      ScriptRunner runner,
      RequestValidator checks,
      QueueGroup group,
      MessageIdGenerator ids,
      Clock clock) {
    this.threads = threads;
    this.runner = runner;
    this.checks = checks;
    this.group = group;
    this.catalogue = group.catalogue().queues();
    this.ids = ids;
    this.clock = clock;
  }

  /** Runs the script of a queue for a message that it already has. Call this on a hook thread. */
  HookResult<EnqueueVerdict> decide(QueueDescriptor queue, EnqueueHook.Input input) {
    QueueScript<EnqueueHook> script = queue.onEnqueue();
    if (script == null) {
      return new HookResult.Decided<>(EnqueueVerdict.withoutScript(input.tenant()));
    }
    return runner.isEnabled()
        ? run(script, input)
        : new HookResult.Failed<>(HookResult.Cause.SCRIPT, ScriptRunner.OFF);
  }

  private HookResult<EnqueueVerdict> run(QueueScript<EnqueueHook> script, EnqueueHook.Input input) {
    return runner.run(script, hook -> checked(hook.run(input)));
  }

  /**
   * Runs the script for each message, if the queue has one, and passes the messages on or rejects
   * them. Never blocks.
   */
  void enter(PendingEnqueue call) {
    if (call.queue().onEnqueue() != null) {
      if (runner.isEnabled()) {
        threads.enter(new Task(call));
      } else {
        // Otherwise the message would lack its fairness key and throttle keys.
        call.refused(new Rejection.ScriptFailed(call.queue().name(), ScriptRunner.OFF));
      }
      return;
    }
    while (call.hasNext()) {
      judgeNext(call, null);
    }
    call.submit(group::submit);
  }

  private void resolveNext(PendingEnqueue call, EnqueueVerdict verdict) {
    call.resolveNext(ids.next(), verdict, clock.wallMillis());
  }

  private void judgeNext(PendingEnqueue call, @Nullable QueueScript<EnqueueHook> script) {
    if (isRefused(call)) {
      return;
    }
    if (script == null) {
      resolveNext(call, EnqueueVerdict.withoutScript(call.next().content().tenant()));
      return;
    }
    switch (run(script, call.hookInput())) {
      case HookResult.Decided<EnqueueVerdict>(var verdict) -> resolveNext(call, verdict);
      case HookResult.Failed<EnqueueVerdict>(var cause, var reason) -> {
        if (runner.isReplacedByDefaults(cause)) {
          resolveNext(call, EnqueueVerdict.withoutScript(call.next().content().tenant()));
        } else {
          call.rejectNext(new Rejection.ScriptFailed(call.queue().name(), reason));
        }
      }
    }
  }

  /**
   * Rejects the next message if it is invalid or forbidden. A single one was validated on arrival.
   */
  private boolean isRefused(PendingEnqueue call) {
    Rejection problem = call.isSingle() ? null : checks.message(call.next());
    if (problem == null) {
      problem = call.forbidden();
    }
    if (problem != null) {
      call.rejectNext(problem);
    }
    return problem != null;
  }

  private HookResult<EnqueueVerdict> checked(HookResult<EnqueueVerdict> result) {
    if (result instanceof HookResult.Decided<EnqueueVerdict>(var verdict)) {
      Rejection.@Nullable InvalidArgument problem = checks.verdict(verdict);
      if (problem != null) {
        return new HookResult.Failed<>(
            "the script chose a " + problem.field() + ": " + problem.problem());
      }
    }
    return result;
  }

  /**
   * Runs the scripts of a batch, a few messages at a time, so that other queues can use the thread
   * in between.
   */
  private final class Task implements HookTask {

    private static final int MESSAGES_AT_ONCE = 8;

    private final PendingEnqueue call;

    Task(PendingEnqueue call) {
      this.call = call;
    }

    @Override
    public QueueId queue() {
      return call.queue().id();
    }

    @Override
    public Client client() {
      return call.queue().client();
    }

    @Override
    public long origin() {
      return call.origin();
    }

    @Override
    public void run() {
      // The script may have been replaced while the batch has waited.
      QueueDescriptor current = catalogue.find(call.queue().id());
      QueueScript<EnqueueHook> script = (current == null ? call.queue() : current).onEnqueue();
      for (int i = 0; i < MESSAGES_AT_ONCE && call.hasNext(); i++) {
        judgeNext(call, script);
      }
      if (!call.hasNext()) {
        call.submit(group::submit);
      }
    }

    @Override
    public boolean isUnfinished() {
      return call.hasNext();
    }

    @Override
    public void refused(Rejection reason) {
      call.refused(reason);
    }
  }
}
