package dev.vez.engine.admin;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.DelayedKind;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.JobDetails;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.admission.Utf8;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.engine.delivery.MessageSelection;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.delivery.StoredMessage;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.PeekedMessages.Holder;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Shows messages of a queue without leasing them. */
final class MessagePeeker {

  /** Maximum size of a response, unless it contains only one message. */
  private static final long BYTES_MAX = 1 << 20;

  /** Size of a message without its content, tenant and shared limits. */
  private static final int MESSAGE_BYTES = 256;

  /** Maximum number of tenants in which one call looks for a unique key. */
  private static final int TENANTS_PER_SEARCH = 1_000;

  private final QueueView catalogue;
  private final QueueRuntime group;

  MessagePeeker(QueueRuntime group) {
    this.catalogue = group.catalogue().queues();
    this.group = group;
  }

  /** Returns the problem of a request, or null. */
  static @Nullable Rejection check(Peek peek, RequestValidator checks) {
    Rejection problem = RequestValidator.existingQueue("queue", peek.queue());
    if (problem == null) {
      problem = checks.tenantFilter(peek.tenant());
    }
    if (problem == null) {
      problem =
          RequestValidator.size(
              "unique_key", peek.uniqueKey(), PublishOptions.UNIQUE_KEY_BYTES_MAX);
    }
    if (problem == null) {
      problem = RequestValidator.laneOf(peek.tenant(), peek.lane());
    }
    if (problem == null && !peek.lane().isEmpty() && !(peek.uniqueKey() + peek.place()).isEmpty()) {
      problem = new InvalidArgument("lane", "cannot be combined with unique_key or place");
    }
    if (problem == null && (peek.limit() < 0 || peek.limit() > Peek.LIMIT_MAX)) {
      problem =
          new InvalidArgument(
              "limit",
              "must be 1 to "
                  + Peek.LIMIT_MAX
                  + " messages, or 0 for the default of "
                  + Peek.LIMIT_DEFAULT
                  + ", but is "
                  + peek.limit());
    }
    if (problem == null
        && !peek.place().isEmpty()
        && MessagePlace.decode(peek.place(), checks) == null) {
      problem = MessagePlace.INVALID;
    }
    return problem == null && !peek.pageToken().isEmpty() && !isValid(peek.pageToken(), checks)
        ? new InvalidArgument(
            "page_token", "invalid token; pass the token from the previous response")
        : problem;
  }

  private static boolean isValid(String pageToken, RequestValidator checks) {
    PageToken token = PageToken.decode(pageToken);
    return token != null && checks.tenantFilter(token.cursor().tenant()) == null;
  }

  /**
   * @param place the decoded place of the request, or null
   */
  void peek(
      Peek peek, @Nullable MessagePlace place, CompletableFuture<Result<PeekedMessages>> answer) {
    QueueDescriptor queue = catalogue.find(peek.queue());
    if (queue == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(peek.queue())));
      return;
    }
    PageToken token = PageToken.decode(peek.pageToken());
    if (token == null) {
      MessageState first = peek.state() == null ? MessageState.PENDING : peek.state();
      token = new PageToken(first, MessageCursor.START);
    }
    new Reading(peek, place, queue.id(), group, answer).readFrom(token);
  }

  /**
   * Messages in the state machine.
   *
   * @param holders the consumers of the leased messages, by message
   * @param statuses of the messages with a unique key, by message
   * @param runPlaces the places of unfinished runs, by schedule
   */
  private record Found(
      MessagePage page,
      Map<MessageId, Holder> holders,
      Map<MessageId, JobStatus> statuses,
      Map<MessageId, String> runPlaces) {}

  /** One call. */
  private record Reading(
      Peek peek,
      @Nullable MessagePlace place,
      QueueId queue,
      QueueRuntime group,
      CompletableFuture<Result<PeekedMessages>> answer) {

    void readFrom(PageToken token) {
      CompletableFuture<Void> _ =
          group
              .<Optional<Found>>ask(
                  queries ->
                      find(queries, token)
                          .map(
                              page ->
                                  new Found(
                                      page,
                                      holders(queries, page),
                                      statuses(queries, page),
                                      runPlaces(queries, page))))
              .thenAccept(
                  result -> {
                    switch (result) {
                      case Result.Accepted<Optional<Found>>(var page) ->
                          page.ifPresentOrElse(
                              found -> show(found, nextOf(token.state(), found.page)),
                              this::notFound);
                      case Result.Rejected<Optional<Found>>(var reason) ->
                          answer.complete(Result.rejected(reason));
                    }
                  });
    }

    private Optional<MessagePage> find(QueueQueries queries, PageToken token) {
      String tenant = peek.tenant();
      if (place != null) {
        return queries.messageAt(queue, place.id(), place.cursor());
      }
      if (peek.uniqueKey().isEmpty()) {
        int limit = peek.limit() == 0 ? Peek.LIMIT_DEFAULT : (int) peek.limit();
        DelayedKind kind = peek.kind();
        if (kind != null && peek.lane().isEmpty()) {
          return queries.delayed(queue, kind, tenant, token.cursor(), limit);
        }
        return tenant == null || peek.lane().isEmpty()
            ? queries.messages(queue, token.state(), tenant, token.cursor(), limit)
            : queries.messagesOfLane(
                queue, token.state(), tenant, peek.lane(), token.cursor(), limit);
      }
      return tenant == null
          ? queries.counts(queue).map(_ -> search(queries, token.cursor().tenant()))
          : queries.message(queue, ScopedKey.of(tenant, peek.uniqueKey()));
    }

    /**
     * Returns the next message with the key, in any tenant. Messages without a tenant come first.
     *
     * @param after the last tenant that an earlier page has searched, or null
     */
    private MessagePage search(QueueQueries queries, @Nullable String after) {
      List<String> tenants = queries.tenants(queue, after, TENANTS_PER_SEARCH);
      List<MessageView> found = after == null ? withKey(queries, "") : List.of();
      String searched = Objects.requireNonNullElse(after, "");
      for (String tenant : tenants) {
        List<MessageView> next = tenant.isEmpty() ? List.of() : withKey(queries, tenant);
        if (!next.isEmpty() && !found.isEmpty()) {
          return new MessagePage(found, new MessageCursor(searched, 0, MessagePosition.NONE));
        }
        found = found.isEmpty() ? next : found;
        searched = tenant;
      }
      return new MessagePage(
          found,
          tenants.size() < TENANTS_PER_SEARCH
              ? null
              : new MessageCursor(searched, 0, MessagePosition.NONE));
    }

    private List<MessageView> withKey(QueueQueries queries, String tenant) {
      return queries
          .message(queue, ScopedKey.of(tenant, peek.uniqueKey()))
          .orElseThrow()
          .messages();
    }

    private boolean isList() {
      return place == null && peek.uniqueKey().isEmpty();
    }

    private Map<MessageId, Holder> holders(QueueQueries queries, MessagePage page) {
      Map<MessageId, Holder> holders = new HashMap<>();
      for (MessageView each : page.messages()) {
        MessageId id = each.message().id();
        queries
            .lease(queue, id)
            .flatMap(lease -> group.holder(lease.id()))
            .ifPresent(holder -> holders.put(id, holder));
      }
      return holders;
    }

    private Map<MessageId, JobStatus> statuses(QueueQueries queries, MessagePage page) {
      Map<MessageId, JobStatus> statuses = new HashMap<>();
      for (MessageView each : page.messages()) {
        MessageTraits traits = each.message().traits();
        if (!each.kind().becomesPending() || traits.keepMillis() > 0) {
          MessageId id = each.message().id();
          statuses.put(
              id, queries.status(queue, JobRef.ofId(id), group.logTimeMicros()).orElseThrow());
        }
      }
      return statuses;
    }

    private Map<MessageId, String> runPlaces(QueueQueries queries, MessagePage page) {
      Map<MessageId, String> places = new HashMap<>();
      for (MessageView each : page.messages()) {
        if (each.kind() == RowKind.SCHEDULE) {
          String runKey = JobDetails.Schedule.runKeyOf(each.message().traits().uniqueKey());
          for (MessageView run : queries.message(queue, runKey).orElseThrow().messages()) {
            places.put(each.message().id(), MessagePlace.of(run).encode());
          }
        }
      }
      return places;
    }

    /** Returns where the page after this one begins, or null if there is none. */
    private @Nullable PageToken nextOf(MessageState state, MessagePage page) {
      if (page.next() != null) {
        return new PageToken(state, page.next());
      }
      MessageState following =
          switch (state) {
            case PENDING -> MessageState.LEASED;
            case LEASED -> MessageState.DELAYED;
            case DELAYED -> null;
          };
      return !isList() || peek.state() != null || following == null
          ? null
          : new PageToken(following, MessageCursor.START);
    }

    private void show(Found found, @Nullable PageToken next) {
      MessagePage page = found.page;
      if (page.messages().isEmpty() && page.next() == null && next != null) {
        readFrom(next); // There are no messages in this state.
        return;
      }
      CompletableFuture<Void> _ =
          group
              .contents(
                  new MessageSelection(
                      queue,
                      page.messages().stream().map(MessageView::message).toList(),
                      /* hasFailures= */ true,
                      peek.hasBodies(),
                      BYTES_MAX))
              .thenAccept(
                  result -> answer.complete(result.map(contents -> shown(found, contents, next))));
    }

    private PeekedMessages shown(
        Found found, List<Optional<StoredMessage>> contents, @Nullable PageToken afterPage) {
      MessagePage page = found.page;
      List<PeekedMessage> shown = new ArrayList<>(contents.size());
      long bytes = 0;
      for (int i = 0; i < page.messages().size(); i++) {
        MessageView view = page.messages().get(i);
        if (i == contents.size()) {
          return new PeekedMessages(shown, startingWith(view));
        }
        if (contents.get(i).isEmpty()) {
          continue; // The message was acked in the meantime.
        }
        PeekedMessage message = shown(view, contents.get(i).get(), found);
        bytes += sizeOf(message);
        if (bytes > BYTES_MAX && !shown.isEmpty()) {
          return new PeekedMessages(shown, startingWith(view));
        }
        shown.add(message);
      }
      return new PeekedMessages(shown, afterPage == null ? "" : afterPage.encode());
    }

    private static String startingWith(MessageView next) {
      return new PageToken(next.state(), next.cursor()).encode();
    }

    /** Size in a response or a call between nodes. */
    private static long sizeOf(PeekedMessage message) {
      long bytes =
          MESSAGE_BYTES
              + message.content().encoded().size()
              + Utf8.sizeOf(message.tenant())
              + Utf8.sizeOf(message.place())
              + Utf8.sizeOf(message.message().lane().name());
      if (message.failure() != null) {
        bytes += 2 * Utf8.sizeOf(message.failure().error()); // Including its pattern.
      }
      for (String sharedLimit : message.message().sharedLimits()) {
        bytes += Utf8.sizeOf(sharedLimit);
      }
      return bytes;
    }

    private PeekedMessage shown(MessageView view, StoredMessage stored, Found found) {
      MessageId id = view.message().id();
      JobStatus status = found.statuses.getOrDefault(id, JobStatus.UNKNOWN);
      boolean isBlocked = view.kind() == RowKind.BLOCKED;
      boolean hasEnd = view.state() != MessageState.PENDING && !isBlocked;
      MessageTraits traits = view.message().traits();
      FailedAttempt failure = stored.failure();
      return new PeekedMessage(
          view.state(),
          view.tenant(),
          view.message()
              .with(
                  new MessageTraits(
                          ScopedKey.keyOf(
                              traits.released() == null
                                  ? traits.uniqueKey()
                                  : traits.released().uniqueKey()),
                          traits.sinceMicros(),
                          traits.expiresMicros())
                      .withRun(traits.run())
                      .withTracking(traits.tracking()),
                  view.message().publishedAtMillis()),
          stored.content(),
          stored.payloadBytes(),
          view.kind() == RowKind.SCHEDULE || view.kind() == RowKind.FOLLOW_UP
              ? status.dueInMillis()
              : hasEnd ? millisUntil(view.untilMicros()) : 0,
          view.state() == MessageState.LEASED || traits.expiresMicros() == 0
              ? -1
              : millisUntil(traits.expiresMicros()),
          found.holders.get(id),
          MessagePlace.of(view).encode(),
          failure != null && isList() ? failure.withoutStackTrace() : failure,
          status.details(),
          status.details() instanceof JobDetails.Batch batch
              ? Math.max(0, group.logTimeMicros() - batch.progressMicros()) / 1_000
              : 0,
          new PeekedMessages.Links(
              stored.content().requestedTenant(),
              StoredMessage.batchOf(view.message(), group.catalogue().queues()),
              found.runPlaces.getOrDefault(id, ""),
              isBlocked));
    }

    private long millisUntil(long micros) {
      return Math.max(0, TimeUnit.MICROSECONDS.toMillis(micros - group.logTimeMicros()));
    }

    private void notFound() {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(peek.queue())));
    }
  }
}
