package dev.vez.engine.admin;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.JobDetails;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.UnfinishedMembers;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the unfinished members of a batch. There is no index, so it scans the tenant's messages in
 * all queues, in short steps between log entries.
 */
final class BatchMemberScan {

  private static final int MEMBERS_MAX = 100;
  private static final int STEPS_MAX = 200;
  private static final int ROWS_PER_STEP = 500;

  /** Members that hang or fail are the likely cause of a stall, and come first. */
  private static final List<MessageState> STATES =
      List.of(MessageState.LEASED, MessageState.DELAYED, MessageState.PENDING);

  private final QueueRuntime group;
  private final List<QueueDescriptor> queues;
  private final String tenant;
  private final MessageId followUp;
  private final long total;

  /** By ID, because a member that moves can be seen twice. */
  private final Map<MessageId, UnfinishedMembers.Member> found = new LinkedHashMap<>();

  /** Index of the current combination of state and queue. */
  private int range;

  private MessageCursor cursor = MessageCursor.START;

  private BatchMemberScan(
      QueueRuntime group,
      List<QueueDescriptor> queues,
      String tenant,
      MessageId followUp,
      long total) {
    this.group = group;
    this.queues = queues;
    this.tenant = tenant.isEmpty() ? NewMessage.DEFAULT_TENANT : tenant;
    this.followUp = followUp;
    this.total = total;
  }

  static CompletionStage<Result<UnfinishedMembers>> run(
      QueueRuntime group, QueueDescriptor queue, JobKey key, Predicate<String> queueFilter) {
    List<QueueDescriptor> queues =
        group.catalogue().queues().all().stream()
            .filter(each -> queueFilter.test(each.name()))
            // Dead letters have left their batches, so they must not use up the steps.
            .sorted(
                Comparator.comparing(
                        (QueueDescriptor each) -> Catalogue.isDeadLetterName(each.name()))
                    .thenComparing(QueueDescriptor::name))
            .toList();
    String scoped = ScopedKey.of(key.tenant(), key.uniqueKey());
    Function<JobStatus, CompletionStage<Result<UnfinishedMembers>>> scan =
        status ->
            status.details() instanceof JobDetails.Batch batch && status.message() != null
                ? new BatchMemberScan(
                        group,
                        queues,
                        key.tenant(),
                        status.message().id(),
                        batch.counts().unfinished())
                    .scan(STEPS_MAX)
                : Result.completed(new Rejection.UniqueKeyNotFound(queue.name(), "batch"));
    return group
        .<JobStatus>ask(
            queries ->
                queries
                    .status(queue.id(), JobRef.ofKey(scoped), group.logTimeMicros())
                    .orElse(JobStatus.UNKNOWN))
        .thenCompose(status -> Result.flatten(status.map(scan)));
  }

  private CompletionStage<Result<UnfinishedMembers>> scan(int stepsLeft) {
    if (isComplete() || stepsLeft == 0 || found.size() > MEMBERS_MAX) {
      return CompletableFuture.completedFuture(
          Result.accepted(
              new UnfinishedMembers(
                  found.values().stream().limit(MEMBERS_MAX).toList(),
                  total,
                  !isComplete() || found.size() > MEMBERS_MAX)));
    }
    return group
        .<Done>ask(this::step)
        .thenCompose(done -> Result.flatten(done.map(_ -> scan(stepsLeft - 1))));
  }

  private boolean isComplete() {
    return found.size() >= total || range == STATES.size() * queues.size();
  }

  private Done step(QueueQueries queries) {
    for (int left = ROWS_PER_STEP; left > 0 && !isComplete(); range++) {
      QueueDescriptor queue = queues.get(range % queues.size());
      // A script can give a member any tenant.
      String onlyTenant = queue.onEnqueue() == null ? tenant : null;
      MessagePage page =
          queries
              .messages(queue.id(), STATES.get(range / queues.size()), onlyTenant, cursor, left)
              .orElseGet(() -> new MessagePage(List.of(), null));
      page.messages().forEach(message -> addIfMember(queue, message));
      cursor = Objects.requireNonNullElse(page.next(), MessageCursor.START);
      if (page.next() != null) {
        break;
      }
      left -= 1 + page.messages().size();
    }
    return Done.INSTANCE;
  }

  private void addIfMember(QueueDescriptor queue, MessageView view) {
    BatchRef batch = view.message().traits().batch();
    if (batch != null && batch.id().equals(followUp)) {
      found.put(
          view.message().id(),
          new UnfinishedMembers.Member(queue.name(), view, MessagePlace.of(view).encode()));
    }
  }
}
