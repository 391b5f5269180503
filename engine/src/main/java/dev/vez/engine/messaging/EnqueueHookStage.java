package dev.vez.engine.messaging;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SharedLimitsSetting;
import dev.vez.domain.config.Target;
import dev.vez.domain.message.Publication;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.hooks.HookTask;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.engine.hooks.QueueScript;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@code on_enqueue} script of the queue for each message, and passes the message on with
 * the script's output. Messages of one connection for one queue keep their order. A message for
 * another queue may overtake them, so that slow scripts do not delay it. Without a script, the
 * caller's thread does the work.
 */
final class EnqueueHookStage {

  private final HookThreadPool threads;
  private final ScriptRunner runner;
  private final RequestValidator checks;
  private final QueueRuntime group;
  private final QueueView catalogue;
  private final MessageIdGenerator ids;
  private final ScheduleTimes times;
  private final Clock clock;

  EnqueueHookStage(
      HookThreadPool threads,
      ScriptRunner runner,
      RequestValidator checks,
      QueueRuntime group,
      MessageIdGenerator ids,
      ScheduleTimes times,
      Clock clock) {
    this.threads = threads;
    this.runner = runner;
    this.checks = checks;
    this.group = group;
    this.catalogue = group.catalogue().queues();
    this.ids = ids;
    this.times = times;
    this.clock = clock;
  }

  /** Re-runs the script for a message that is already in the queue. Call this on a hook thread. */
  HookResult<EnqueueHookOutput> decide(QueueDescriptor queue, EnqueueHook.Input input) {
    QueueScript<EnqueueHook> script = queue.onEnqueue();
    if (script != null && !runner.isEnabled()) {
      return new HookResult.Failed<>(HookResult.Cause.SCRIPT, ScriptRunner.OFF);
    }
    HookResult<EnqueueHookOutput> result =
        script == null
            ? new HookResult.Decided<>(EnqueueHookOutput.withoutScript(input.fallbackTenant()))
            : run(script, input);
    if (!(result instanceof HookResult.Decided<EnqueueHookOutput>(var ofScript))) {
      return result;
    }
    Rejection.CrossGroup foreign = foreignLimit(ofScript);
    if (foreign != null) {
      return new HookResult.Failed<>(
          "the script returned a shared limit of group \"%s\", but the queue belongs to group \"%s\""
              .formatted(foreign.owner().name(), foreign.own().name()));
    }
    EnqueueHookOutput output =
        ofScript.withSharedLimits(SharedLimitsSetting.of(queue.settings()), input.limits());
    Rejection.InvalidArgument problem = checks.allSharedLimits(output);
    return problem == null
        ? new HookResult.Decided<>(output)
        : new HookResult.Failed<>(problem.problem());
  }

  private HookResult<EnqueueHookOutput> run(
      QueueScript<EnqueueHook> script, EnqueueHook.Input input) {
    return runner.run(script, hook -> checked(hook.run(input, script::warn)));
  }

  /**
   * Runs the script for each message, if the queue has one, and passes the messages on or rejects
   * them. Never blocks.
   */
  void enter(PendingPublish call) {
    enter(call, () -> call.submit(group::submit));
  }

  /** Like {@link #enter(PendingPublish)}, but runs {@code submit} when no message is left. */
  void enter(PendingPublish call, Runnable submit) {
    if (call.queue().onEnqueue() != null) {
      if (runner.isEnabled()) {
        threads.enter(new Task(call, submit));
      } else {
        // Otherwise the message would lack its tenant and shared limits.
        call.refused(new Rejection.ScriptFailed(call.queue().name(), ScriptRunner.OFF));
      }
      return;
    }
    while (call.hasNext()) {
      processNext(call, call.queue());
    }
    submit.run();
  }

  /** Resolves or rejects the next message, with the script and the settings of {@code queue}. */
  void processNext(PendingPublish call, QueueDescriptor queue) {
    // A single message was validated on arrival.
    Rejection problem = call.isSingle() ? null : checks.message(call.next());
    if (problem == null) {
      problem = resolveNext(call, queue);
    }
    if (problem != null) {
      call.rejectNext(problem);
    }
  }

  /** A {@code NAME.dlq} requires tenants if its queue does, because a redrive fills that queue. */
  private Settings settingsOf(QueueDescriptor queue) {
    QueueDescriptor parent =
        Catalogue.isDeadLetterName(queue.name())
            ? catalogue.find(Catalogue.partnerOf(queue.name()))
            : null;
    return parent != null && parent.settings().flag(Setting.REQUIRE_TENANT)
        ? queue.settings().with(Setting.REQUIRE_TENANT, true)
        : queue.settings();
  }

  /** Resolves the next message and returns null, or returns why the message is not accepted. */
  private @Nullable Rejection resolveNext(PendingPublish call, QueueDescriptor queue) {
    PublishRules rules = new PublishRules(settingsOf(queue), call.boundTenant());
    MessageContent content = call.next().content();
    String tenant = content.requestedTenant();
    Map<String, Integer> limits = content.limits();
    Rejection problem = rules.forbidden(tenant, limits);
    if (problem != null) {
      return problem;
    }
    EnqueueHookOutput output = EnqueueHookOutput.withoutScript(content.fallbackTenant());
    QueueScript<EnqueueHook> script = queue.onEnqueue();
    if (script != null && !runner.isEnabled()) {
      return new Rejection.ScriptFailed(queue.name(), ScriptRunner.OFF);
    }
    if (script != null) {
      EnqueueHook.Input input =
          EnqueueHook.Input.of(queue.name(), content, content.payload().size());
      switch (run(script, input)) {
        case HookResult.Decided<EnqueueHookOutput>(var decided) -> output = decided;
        case HookResult.Failed<EnqueueHookOutput>(var cause, var reason) -> {
          if (!runner.isReplacedByDefaults(cause)) {
            return new Rejection.ScriptFailed(queue.name(), reason);
          }
        }
      }
    }
    problem = rules.invalid(tenant, limits, output.tenant());
    if (problem == null) {
      problem = foreignLimit(output);
    }
    if (problem == null) {
      output = output.withSharedLimits(rules.sharedLimits(), limits);
      problem = checks.allSharedLimits(output);
    }
    if (problem != null) {
      return problem;
    }
    long nowMillis = clock.wallMillis();
    PublishOptions requested = call.next().options();
    if (requested.recurrence() == null) {
      PublishOptions options = requested.orElse(output.options());
      call.resolveNext(ids.next(), output, rules.publication(tenant, options), rules, nowMillis);
      return null;
    }
    problem = rules.tooFrequent(requested.recurrence(), content.encoded().size());
    if (problem != null) {
      return problem;
    }
    switch (times.publication(queue.name(), tenant, requested, requested.recurrence(), nowMillis)) {
      case Result.Accepted<Publication>(var resolved) ->
          call.resolveNext(ids.next(), output, resolved, rules, nowMillis);
      case Result.Rejected<Publication>(var reason) -> problem = reason;
    }
    return problem;
  }

  /**
   * Finds a script's limit that another Raft group owns, and that this group therefore could not
   * enforce.
   */
  private Rejection.@Nullable CrossGroup foreignLimit(EnqueueHookOutput ofScript) {
    for (String limit : ofScript.sharedLimits()) {
      Rejection.CrossGroup foreign = group.catalogue().foreign(Target.ofLimit(limit));
      if (foreign != null) {
        return foreign;
      }
    }
    return null;
  }

  private HookResult<EnqueueHookOutput> checked(HookResult<EnqueueHookOutput> result) {
    if (result instanceof HookResult.Decided<EnqueueHookOutput>(var output)) {
      Rejection.@Nullable InvalidArgument problem = checks.verdict(output);
      if (problem != null) {
        return new HookResult.Failed<>(
            "the script returned an invalid " + problem.field() + ": " + problem.problem());
      }
    }
    return result;
  }

  /**
   * Runs the scripts of a request, a few messages at a time, so that other queues can use the
   * thread in between.
   */
  private final class Task implements HookTask {

    private static final int MESSAGES_AT_ONCE = 8;

    private final PendingPublish call;
    private final Runnable submit;

    Task(PendingPublish call, Runnable submit) {
      this.call = call;
      this.submit = submit;
    }

    @Override
    public Client.OfQueue queue() {
      return call.queue().qualifiedId();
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
      // The script and the settings may have changed while the request was waiting.
      QueueDescriptor current = catalogue.find(call.queue().id());

      for (int i = 0; i < MESSAGES_AT_ONCE && call.hasNext(); i++) {
        processNext(call, current == null ? call.queue() : current);
      }
      if (!call.hasNext()) {
        submit.run();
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
