package dev.vez.engine.admin;

import dev.vez.domain.config.SharedLimitsSetting;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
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
import java.util.concurrent.Executor;

/** Shows what a script would decide about messages that are already in their queue. */
final class ScriptPreviewService {

  /** Size of the payloads after which a preview ends. */
  private static final long PREVIEW_BYTES_MAX = 4 << 20;

  /** A preview ends after this many script runs have exceeded their limits. */
  private static final int OVERRUNS_MAX = 3;

  private final QueueView catalogue;
  private final QueueRuntime group;
  private final HookCompiler compiler;
  private final Executor executor;

  /**
   * @param executor may run scripts
   */
  ScriptPreviewService(QueueRuntime group, HookCompiler compiler, Executor executor) {
    this.catalogue = group.catalogue().queues();
    this.group = group;
    this.compiler = compiler;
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
  void preview(
      String name,
      String script,
      boolean isRestricted,
      CompletableFuture<Result<ScriptPreview.Sample>> answer) {
    QueueDescriptor queue = catalogue.find(name);
    if (queue == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(name)));
    } else {
      CompletableFuture<Void> _ =
          group
              .<Sample>ask(queries -> sample(queries, queue.id()))
              .thenAccept(
                  result -> {
                    switch (result) {
                      case Result.Accepted<Sample>(var sample) ->
                          read(queue, sample, script, isRestricted, answer);
                      case Result.Rejected<Sample>(var reason) ->
                          answer.complete(Result.rejected(reason));
                    }
                  });
    }
  }

  private void read(
      QueueDescriptor queue,
      Sample sample,
      String script,
      boolean isRestricted,
      CompletableFuture<Result<ScriptPreview.Sample>> answer) {
    CompletableFuture<Void> _ =
        group
            .contents(
                new MessageSelection(
                    queue.id(),
                    sample.messages().stream().map(MessageView::message).toList(),
                    /* hasFailures= */ false,
                    /* hasBodies= */ false,
                    PREVIEW_BYTES_MAX))
            .thenAcceptAsync(
                result -> {
                  switch (result) {
                    case Result.Accepted<List<Optional<StoredMessage>>>(var read) ->
                        preview(queue, sample, read, script, isRestricted, answer);
                    case Result.Rejected<List<Optional<StoredMessage>>>(var reason) ->
                        answer.complete(Result.rejected(reason));
                  }
                },
                executor);
  }

  private void preview(
      QueueDescriptor queue,
      Sample sample,
      List<Optional<StoredMessage>> contents,
      String script,
      boolean isRestricted,
      CompletableFuture<Result<ScriptPreview.Sample>> answer) {
    EnqueueHook hook =
        input -> new HookResult.Decided<>(EnqueueHookOutput.withoutScript(input.fallbackTenant()));
    if (!script.isEmpty()) {
      HookCompiler permitted = isRestricted ? compiler.restrictedTo(queue.name()) : compiler;
      switch (permitted.compileOnEnqueue(script)) {
        case Compiled.Hook<EnqueueHook>(var compiled) -> hook = compiled;
        case Compiled.Refused<EnqueueHook>(var reason) -> {
          answer.complete(
              Result.rejected(new Rejection.InvalidArgument("on_enqueue_script", reason)));
          return;
        }
      }
    }
    new Preview(queue, sample, contents, hook, answer).run();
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
    private final CompletableFuture<Result<ScriptPreview.Sample>> answer;
    private final List<ScriptPreview> previews = new ArrayList<>();
    private int next;
    private int overruns;

    Preview(
        QueueDescriptor queue,
        Sample sample,
        List<Optional<StoredMessage>> contents,
        EnqueueHook hook,
        CompletableFuture<Result<ScriptPreview.Sample>> answer) {
      this.queue = queue;
      this.sample = sample;
      this.contents = contents;
      this.hook = hook;
      this.answer = answer;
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
