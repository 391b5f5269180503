package dev.vez.simulation.mutant;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.DeclareSchedules;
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
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Delegates to another broker. Mutants override single methods. */
class ForwardingMessaging implements Messaging {

  private final Messaging messaging;

  ForwardingMessaging(Messaging messaging) {
    this.messaging = messaging;
  }

  @Override
  public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(PublishInput input) {
    return messaging.publish(input);
  }

  @Override
  public CompletionStage<Result<List<CancelMessages.Result>>> cancel(CancelRequest request) {
    return messaging.cancel(request);
  }

  @Override
  public CompletionStage<Result<DeclareSchedules.Declared>> declareSchedules(
      PublishInput input, boolean isForced) {
    return messaging.declareSchedules(input, isForced);
  }

  @Override
  public CompletionStage<Result<Subscription>> subscribe(
      SubscribeRequest request, DeliverySink sink) {
    return messaging.subscribe(request, sink);
  }

  @Override
  public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
    return messaging.settle(input);
  }

  @Override
  public CompletionStage<Result<JobStatus>> lookup(Lookup request) {
    return messaging.lookup(request);
  }

  @Override
  public CompletionStage<Result<Done>> closeBatch(
      String tenant, BatchKey batch, boolean isCancelled) {
    return messaging.closeBatch(tenant, batch, isCancelled);
  }
}
