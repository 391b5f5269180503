package dev.vez.engine.messaging;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.RekeyMessages;
import dev.vez.domain.command.RekeyMessages.Rekeyed;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.queue.stats.RekeyPage;
import dev.vez.engine.admission.KeyedOperationLimit;
import dev.vez.engine.admission.OperationLimit;
import dev.vez.engine.admission.Utf8;
import dev.vez.engine.catalogue.CatalogueView;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.MessageSelection;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.engine.delivery.StoredMessage;
import dev.vez.engine.group.InternalCommand;
import dev.vez.engine.group.PendingRequest;
import dev.vez.engine.hooks.HookTask;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.ports.api.RekeyProgress;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Applies the {@code on_enqueue} scripts and the shared limits of queues to existing messages, when
 * the state machine asks for it. The scripts run on the hook threads, within their usual limits,
 * and take turns with new messages.
 *
 * <p>Everything that must survive is in the state machine. If this node loses leadership, the next
 * leader continues.
 */
public final class RekeyRunner {

  /** Maximum number of messages of each state in one command. */
  private static final int PAGE_MAX = 128;

  /** Size of the payloads after which a page ends. Only their headers remain in memory. */
  private static final long PAGE_BYTES_MAX = 4 << 20;

  /**
   * Total size of the names after which a command ends, so that it fits into a log entry with
   * others. A script can return far more for a page.
   */
  private static final int COMMAND_BYTES_MAX = 64 << 10;

  /** Maximum number of queues that have a page in memory. The others take turns with them. */
  private static final int PAGES_MAX = 8;

  /** Maximum number for one client, so that its slow scripts do not delay others. */
  private static final int PAGES_PER_CLIENT_MAX = 2;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final QueueGroup group;
  private final CatalogueView catalogue;
  private final HookThreadPool threads;
  private final EnqueueHookStage hooks;
  private final long tenantBytesMax;
  private final Timers timers;
  private final RekeyFailures failures;
  private final OperationLimit pages = new OperationLimit(PAGES_MAX);
  private final KeyedOperationLimit<Client> pagesOfClients =
      new KeyedOperationLimit<>(PAGES_PER_CLIENT_MAX);

  /**
   * Number of requests for each queue since its loop began. The loop ends only if no request has
   * arrived since its last check.
   */
  private final ConcurrentHashMap<QueueId, Integer> requests = new ConcurrentHashMap<>();

  RekeyRunner(
      QueueGroup group,
      HookThreadPool threads,
      EnqueueHookStage hooks,
      long tenantBytesMax,
      Timers timers) {
    this.group = group;
    this.catalogue = group.catalogue().queues();
    this.threads = threads;
    this.hooks = hooks;
    this.tenantBytesMax = tenantBytesMax;
    this.timers = timers;
    this.failures = new RekeyFailures(queue -> catalogue.find(queue) != null);
  }

  /** Rekeys the messages of a queue that need it, unless this is already in progress. */
  void run(QueueId queue) {
    if (requests.merge(queue, 1, Integer::sum) == 1) {
      next(queue);
    }
  }

  /** Continues unfinished rekeys. Called when this node has become the leader. */
  void resume() {
    CompletableFuture<Void> _ =
        group
            .<List<QueueId>>ask(QueueQueries::queuesToRekey)
            .thenAccept(
                result -> {
                  if (result instanceof Result.Accepted<List<QueueId>>(var queues)) {
                    queues.forEach(queue -> run(queue));
                  } else if (!isOver(result)) {
                    Timers.Cancellation _ = timers.schedule(RETRY_NANOS, this::resume);
                  }
                });
  }

  /** Returns the first failures of a rekey, as far as this node has seen them. */
  List<RekeyProgress.Failure> failuresOf(QueueId queue, SweepId rekey) {
    return failures.of(queue, rekey);
  }

  private void next(QueueId id) {
    QueueDescriptor queue = catalogue.find(id);
    Turn turn = new Turn(id, new CompletableFuture<>());
    CompletionStage<Void> _ =
        pagesOfClients.run(
            queue == null ? new Client.OfQueue(group.id().number(), id) : queue.client(),
            () -> {
              pages.enter(() -> begin(turn));
              return turn.over();
            });
  }

  /**
   * Lets a queue have a page in memory, until {@link #end} is called once.
   *
   * @param over completes at its end
   */
  private record Turn(QueueId queue, CompletableFuture<Void> over) {}

  private void end(Turn turn) {
    pages.leave();
    turn.over().complete(null);
  }

  private void begin(Turn turn) {
    QueueId id = turn.queue();
    int seen = requests.getOrDefault(id, 0);
    CompletableFuture<Void> _ =
        group
            .<Optional<RekeyPage>>ask(queries -> queries.nextToRekey(id, PAGE_MAX))
            .thenAccept(
                result -> {
                  if (result instanceof Result.Accepted<Optional<RekeyPage>>(var page)) {
                    page.ifPresentOrElse(
                        found -> decideOnceShown(turn, found),
                        () -> {
                          end(turn);
                          if (!requests.remove(id, seen)) {
                            next(id);
                          }
                        });
                  } else if (!isOver(result) || !requests.remove(id, seen)) {
                    retryLater(turn);
                  } else {
                    end(turn);
                  }
                });
  }

  /** Whether this node no longer leads the group, so that the next leader continues. */
  private static boolean isOver(Result<?> result) {
    return result instanceof Result.Rejected<?>(var reason)
        && (reason instanceof Rejection.NotLeader || reason instanceof Rejection.Draining);
  }

  /** Drops the page while waiting for this node's catalogue to contain the latest script. */
  private void decideOnceShown(Turn turn, RekeyPage page) {
    if (page.catalogueIndex() <= group.catalogue().index()) {
      decide(turn, page);
    } else {
      end(turn);
      group.catalogue().whenShown(page.catalogueIndex(), () -> next(turn.queue()));
    }
  }

  private void decide(Turn turn, RekeyPage page) {
    QueueDescriptor queue = catalogue.find(turn.queue());
    if (queue == null) {
      retryLater(turn); // It is being deleted.
    } else {
      read(queue, turn, page);
    }
  }

  private void retryLater(Turn turn) {
    end(turn);
    Timers.Cancellation _ = timers.schedule(RETRY_NANOS, () -> next(turn.queue()));
  }

  private void read(QueueDescriptor queue, Turn turn, RekeyPage page) {
    CompletableFuture<Void> _ =
        group
            .contents(
                new MessageSelection(
                    queue.id(),
                    page.messages().stream().map(MessageView::message).toList(),
                    /* hasFailures= */ false,
                    /* hasBodies= */ false,
                    PAGE_BYTES_MAX))
            .thenAccept(
                result -> {
                  if (result instanceof Result.Accepted<List<Optional<StoredMessage>>>(var read)) {
                    threads.enter(new Task(queue, turn, page, read));
                  } else {
                    retryLater(turn);
                  }
                });
  }

  /** Runs the script for the messages of a page, a few at a time, and proposes the outputs. */
  private final class Task implements HookTask {

    /** Distinct from all connection numbers. */
    private static final long ORIGIN = Long.MIN_VALUE;

    private static final int MESSAGES_AT_ONCE = 8;

    private final QueueDescriptor queue;
    private final Turn turn;
    private final RekeyPage page;
    private final List<Optional<StoredMessage>> contents;
    private final List<Rekeyed> rekeyed = new ArrayList<>();
    private int at;
    private int failed;
    private int commandBytes;

    Task(QueueDescriptor queue, Turn turn, RekeyPage page, List<Optional<StoredMessage>> contents) {
      this.queue = queue;
      this.turn = turn;
      this.page = page;
      this.contents = contents;
    }

    @Override
    public Client.OfQueue queue() {
      return queue.qualifiedId();
    }

    @Override
    public Client client() {
      return queue.client();
    }

    @Override
    public long origin() {
      return ORIGIN;
    }

    @Override
    public void run() {
      for (int i = 0; i < MESSAGES_AT_ONCE && isUnfinished(); i++) {
        MessageView message = page.messages().get(at);
        // Empty if the message was acked in the meantime.
        contents.get(at).ifPresent(stored -> decide(message, stored));
        at++;
      }
      if (!isUnfinished()) {
        propose();
      }
    }

    @Override
    public boolean isUnfinished() {
      return at < contents.size() && commandBytes < COMMAND_BYTES_MAX;
    }

    /** The hook threads are overloaded, or this node shuts down. */
    @Override
    public void refused(Rejection reason) {
      if (reason instanceof Rejection.Draining) {
        requests.remove(queue.id());
        end(turn);
      } else {
        retryLater(turn);
      }
    }

    private void decide(MessageView view, StoredMessage stored) {
      EnqueueHook.Input input =
          EnqueueHook.Input.of(queue.name(), stored.content(), stored.payloadBytes());
      switch (hooks.decide(queue, input)) {
        case HookResult.Decided<EnqueueHookOutput>(var output) -> add(view, output);
        case HookResult.Failed<EnqueueHookOutput>(_, var reason) -> {
          failed++;
          failures.add(
              queue.id(), page.sweep(), new RekeyProgress.Failure(view.message().id(), reason));
          if (view.state() == MessageState.DELAYED) {
            // The message is waiting for a rekey, so it must be put back with its old tenant.
            add(
                view,
                new EnqueueHookOutput(
                    view.tenant(),
                    view.message().weight(),
                    view.message().sharedLimits(),
                    view.message().amounts()));
          }
        }
      }
    }

    private void add(MessageView view, EnqueueHookOutput output) {
      rekeyed.add(
          new Rekeyed(
              view.state(),
              view.tenant(),
              view.position(),
              view.message().id(),
              output.tenant(),
              output.weight(),
              output.sharedLimits(),
              output.amounts()));
      commandBytes +=
          PendingRequest.COMMAND_BYTES
              + PendingPublish.sizeOf(output)
              + (int) Utf8.sizeOf(view.tenant());
    }

    private void propose() {
      boolean isCut = at < page.messages().size();
      RekeyMessages command =
          new RekeyMessages(
              queue.id(),
              page.sweep(),
              rekeyed,
              isCut ? firstUnread() : page.next(),
              page.isLast() && !isCut,
              failed,
              tenantBytesMax);
      group.propose(new HookOutputs(command, commandBytes, turn));
    }

    private MessageCursor firstUnread() {
      MessageView first = page.messages().get(at);
      return first.state() == MessageState.PENDING ? first.cursor() : page.from();
    }
  }

  private final class HookOutputs implements InternalCommand {

    private final RekeyMessages command;
    private final int bytes;
    private final Turn turn;

    HookOutputs(RekeyMessages command, int bytes, Turn turn) {
      this.command = command;
      this.bytes = bytes;
      this.turn = turn;
    }

    @Override
    public RekeyMessages command() {
      return command;
    }

    @Override
    public int bytes() {
      return bytes;
    }

    @Override
    public int messages() {
      return command.messages().size();
    }

    @Override
    public void durable(CommandOutcome outcome) {
      end(turn);
      next(turn.queue());
    }

    @Override
    public void abandoned(Rejection reason) {
      retryLater(turn);
    }
  }
}
