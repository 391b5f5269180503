package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.domain.id.LeaseId;
import dev.vez.ports.api.Caller;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** One caller's subscription. Acks can publish only to queues that the caller may produce to. */
record CheckedSubscription(Caller caller, Subscription subscription) implements Subscription {

  /** Marks the acks that publish without permission. They do not affect other settlements. */
  static SettleInput checked(Caller caller, SettleInput input) {
    return input.settlements().stream().noneMatch(Settlement.AckAndPublish.class::isInstance)
        ? input
        : new SettleInput(
            input.queue(),
            input.settlements().stream().map(each -> checked(caller, each)).toList(),
            input.isFromStream());
  }

  private static Settlement checked(Caller caller, Settlement settlement) {
    if (settlement instanceof Settlement.AckAndPublish(var message, var report, var publish, _)) {
      for (Settlement.AckAndPublish.Next next : publish) {
        Rejection denial =
            QueuePermission.check(caller.permissions(), Grant.Kind.PRODUCE, next.queue());
        if (denial != null) {
          return new Settlement.AckAndPublish(message, report, publish, denial);
        }
      }
    }
    return settlement;
  }

  @Override
  public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
    return subscription.settle(checked(caller, input));
  }

  @Override
  public void grant(long messages) {
    subscription.grant(messages);
  }

  @Override
  public void sent(LeaseId last, int count) {
    subscription.sent(last, count);
  }

  @Override
  public void dropped(LeaseId lease) {
    subscription.dropped(lease);
  }

  @Override
  public void ready() {
    subscription.ready();
  }

  @Override
  public void setAbandonedHandlers(int count) {
    subscription.setAbandonedHandlers(count);
  }

  @Override
  public void started(LeaseId last) {
    subscription.started(last);
  }

  @Override
  public boolean foundNothing() {
    return subscription.foundNothing();
  }

  @Override
  public void close() {
    subscription.close();
  }

  @Override
  public void disconnected() {
    subscription.disconnected();
  }
}
