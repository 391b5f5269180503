package dev.vez.adapters.grpc;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A broker without storage. It records requests, and accepts all of them unless a test sets another
 * answer.
 */
public final class FakeMessaging implements Messaging {

  public static final MessageId FIRST_ID =
      new MessageId(0x0192_8e5b_0000_7000L, 0x8000_0000_0000_0001L);

  final List<PublishInput> enqueued = new CopyOnWriteArrayList<>();
  public final BlockingQueue<PublishInput> inputs = new LinkedBlockingQueue<>();
  final BlockingQueue<Lookup> lookups = new LinkedBlockingQueue<>();
  final List<CancelRequest> cancellations = new CopyOnWriteArrayList<>();
  final List<SettleInput> settled = new CopyOnWriteArrayList<>();
  public final BlockingQueue<FakeSubscription> subscriptions = new LinkedBlockingQueue<>();

  volatile Supplier<CompletionStage<Result<MessageId>>> onEnqueue =
      () -> CompletableFuture.completedStage(Result.accepted(FIRST_ID));
  public volatile Function<PublishInput, CompletionStage<Result<List<Result<MessageId>>>>> onBatch =
      input -> each(onEnqueue.get(), input.messages().size());
  volatile Supplier<CompletionStage<Result<Settled>>> onSettle =
      () -> CompletableFuture.completedStage(Result.accepted(Settled.APPLIED));
  public volatile Function<FakeSubscription, CompletionStage<Result<Subscription>>> onSubscribe =
      subscription -> CompletableFuture.completedStage(Result.accepted(subscription));

  void rejectEverything(Rejection reason) {
    onEnqueue = () -> CompletableFuture.completedStage(Result.rejected(reason));
    onSettle = () -> CompletableFuture.completedStage(Result.rejected(reason));
    onSubscribe = subscription -> CompletableFuture.completedStage(Result.rejected(reason));
  }

  private static <T> CompletionStage<Result<List<Result<T>>>> each(
      CompletionStage<Result<T>> result, int count) {
    return result.thenApply(
        each ->
            each instanceof Result.Rejected<T>(var reason)
                ? Result.rejected(reason)
                : Result.accepted(Collections.nCopies(count, each)));
  }

  @Override
  public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(PublishInput input) {
    enqueued.add(input);
    CompletionStage<Result<List<Result<MessageId>>>> result = onBatch.apply(input);
    inputs.add(input);
    return result.thenApply(
        answer ->
            answer.map(
                ids ->
                    ids.stream()
                        .map(
                            each ->
                                each.map(
                                    id ->
                                        new PublishedMessage(
                                            id, PublishedMessage.Status.CREATED, "")))
                        .toList()));
  }

  @Override
  public CompletionStage<Result<List<CancelMessages.Result>>> cancel(CancelRequest request) {
    cancellations.add(request);
    return CompletableFuture.completedStage(
        Result.accepted(List.of(CancelMessages.Result.values())));
  }

  @Override
  public CompletionStage<Result<DeclareSchedules.Declared>> declareSchedules(
      PublishInput input, boolean isForced) {
    return publish(input)
        .thenApply(
            result ->
                result.map(
                    each ->
                        new DeclareSchedules.Declared(
                            each.size(), 0, /* isSuperseded= */ !isForced)));
  }

  @Override
  public CompletionStage<Result<Subscription>> subscribe(
      SubscribeRequest request, DeliverySink sink) {
    FakeSubscription subscription = new FakeSubscription(request, sink);
    CompletionStage<Result<Subscription>> result = onSubscribe.apply(subscription);
    subscriptions.add(subscription);
    return result;
  }

  @Override
  public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
    settled.add(input);
    return each(onSettle.get(), input.settlements().size());
  }

  @Override
  public CompletionStage<Result<JobStatus>> lookup(Lookup request) {
    lookups.add(request);
    return request.waitMillis() == 0
        ? CompletableFuture.completedFuture(Result.accepted(JobStatus.UNKNOWN))
        : request.cancelled().thenApply(_ -> Result.accepted(JobStatus.UNKNOWN));
  }

  @Override
  public CompletionStage<Result<Done>> closeBatch(
      String tenant, BatchKey batch, boolean isCancelled) {
    return CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE));
  }
}
