package dev.vez.engine.admin;

import dev.vez.domain.config.SharedLimitsSetting;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.MessageSelection;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.delivery.StoredMessage;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.api.ScriptPreview;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.HookCompiler.Compiled;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Shows what a script would decide about messages that are already in their queue. */
final class ScriptPreviewService {

  /** Size of the payloads after which a preview ends. */
  private static final long PREVIEW_BYTES_MAX = 4 << 20;

  /** A preview ends after this many script runs have exceeded their limits. */
  private static final int OVERRUNS_MAX = 3;

  private final QueueRuntime group;
  private final Executor executor;

  /**
   * @param executor may run scripts
   */
  ScriptPreviewService(QueueRuntime group, Executor executor) {
    this.group = group;
    this.executor = executor;
  }

  /**
   * Messages of a queue on which a script is tried.
   *
   * @param depth number of all messages in the queue
   */
  private record Sample(List<MessageView> messages, long depth) {}

  /** Returns the first pending messages of each tenant, so that no tenant crowds out the others. */
  private static Sample sample(QueueQueries queries, QueueId queue) {
    List<FlowCounts> flows = queries.flows(queue, ScriptPreview.MESSAGES_MAX);
    int ofEach = ScriptPreview.MESSAGES_MAX / Math.max(1, flows.size());
    return new Sample(
        flows.stream()
            .flatMap(
                flow ->
                    queries
                        .messages(
                            queue, MessageState.PENDING, flow.tenant(), MessageCursor.START, ofEach)
                        .stream())
            .flatMap(page -> page.messages().stream())
            .toList(),
        queries
            .counts(queue)
            .map(counts -> counts.pending() + counts.delayed() + counts.leased())
            .orElse(0L));
  }

  /** Shows what a new script would decide about some pending messages of a queue. */
  CompletionStage<Result<ScriptPreview.Sample>> preview(
      String name, String script, boolean isRestricted) {
    QueueDescriptor queue = group.catalogue().queues().find(name);
    if (queue == null) {
      return Result.completed(new Rejection.QueueNotFound(name));
    }
    return Result.then(
        group.<Sample>ask(queries -> sample(queries, queue.id())),
        sample ->
            contentsOf(queue.id(), sample)
                .thenComposeAsync(
                    read ->
                        Result.flatten(
                            read.map(
                                contents -> run(queue, sample, contents, script, isRestricted))),
                    executor));
  }

  private CompletionStage<Result<List<Optional<StoredMessage>>>> contentsOf(
      QueueId queue, Sample sample) {
    return group.contents(
        new MessageSelection(
            queue,
            sample.messages().stream().map(MessageView::message).toList(),
            /* hasFailures= */ false,
            /* hasBodies= */ false,
            PREVIEW_BYTES_MAX));
  }

  private CompletionStage<Result<ScriptPreview.Sample>> run(
      QueueDescriptor queue,
      Sample sample,
      List<Optional<StoredMessage>> contents,
      String script,
      boolean isRestricted) {
    EnqueueHook hook =
        input -> new HookResult.Decided<>(EnqueueHookOutput.withoutScript(input.fallbackTenant()));
    if (!script.isEmpty()) {
      HookCompiler compiler = group.catalogue().compiler();
      HookCompiler permitted = isRestricted ? compiler.restrictedTo(queue.name()) : compiler;
      switch (permitted.compileOnEnqueue(script)) {
        case Compiled.Hook<EnqueueHook>(var compiled) -> hook = compiled;
        case Compiled.Refused<EnqueueHook>(var reason) -> {
          return Result.completed(new Rejection.InvalidArgument("on_enqueue_script", reason));
        }
      }
    }
    Preview preview = new Preview(queue, sample, contents, hook);
    preview.run();
    return preview.answer;
  }

  /**
   * Runs a script on some messages, each in a task of its own, so that other administrative calls
   * need not wait until all are done.
   */
  private final class Preview implements Runnable {

    private final QueueDescriptor queue;
    private final Sample sample;
    private final List<Optional<StoredMessage>> contents;
    private final EnqueueHook hook;
    private final CompletableFuture<Result<ScriptPreview.Sample>> answer =
        new CompletableFuture<>();
    private final List<ScriptPreview> previews = new ArrayList<>();
    private int next;
    private int overruns;

    Preview(
        QueueDescriptor queue,
        Sample sample,
        List<Optional<StoredMessage>> contents,
        EnqueueHook hook) {
      this.queue = queue;
      this.sample = sample;
      this.contents = contents;
      this.hook = hook;
    }

    @Override
    public void run() {
      while (next < contents.size() && contents.get(next).isEmpty()) {
        next++; // It was acked in the meantime.
      }
      if (next == contents.size() || overruns == OVERRUNS_MAX) {
        answer.complete(Result.accepted(new ScriptPreview.Sample(previews, sample.depth())));
        return;
      }
      StoredMessage stored = contents.get(next).get();
      EnqueueHook.Input input =
          EnqueueHook.Input.of(queue.name(), stored.content(), stored.payloadBytes());
      HookResult<EnqueueHookOutput> result = ScriptRunner.caught(hook, each -> each.run(input));
      if (result instanceof HookResult.Decided<EnqueueHookOutput>(var output)) {
        result =
            new HookResult.Decided<>(
                output.withSharedLimits(SharedLimitsSetting.of(queue.settings()), input.limits()));
      }
      previews.add(preview(sample.messages().get(next), result));
      if (result instanceof HookResult.Failed<EnqueueHookOutput>(var cause, _)
          && cause == HookResult.Cause.LIMIT) {
        overruns++;
      }
      next++;
      executor.execute(this);
    }
  }

  private static ScriptPreview preview(MessageView view, HookResult<EnqueueHookOutput> result) {
    EnqueueHookOutput present =
        new EnqueueHookOutput(
            view.tenant(),
            view.message().weight(),
            view.message().sharedLimits(),
            view.message().amounts());
    return switch (result) {
      case HookResult.Decided<EnqueueHookOutput>(var next) ->
          new ScriptPreview(view.message().id(), present, next, "");
      case HookResult.Failed<EnqueueHookOutput>(_, var reason) ->
          new ScriptPreview(view.message().id(), present, null, reason);
    };
  }
}
