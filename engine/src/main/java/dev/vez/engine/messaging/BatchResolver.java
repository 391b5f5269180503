package dev.vez.engine.messaging;

import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchRef;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;

/** Finds the batch that a new message asks to join. */
@FunctionalInterface
interface BatchResolver {

  /** Returns the batch, or why the message cannot join it. */
  Result<BatchRef> resolve(String tenant, BatchKey batch);

  /** Returns the resolver for producers. The state machine decides whether the batch is open. */
  static BatchResolver ofProducers(PublishedCatalogue catalogue) {
    return (tenant, batch) -> {
      Rejection problem = RequestValidator.batchKey(batch);
      if (problem == null) {
        problem = catalogue.foreign(Target.ofQueue(batch.queue()));
      }
      if (problem != null) {
        return Result.rejected(problem);
      }
      // An unknown queue is not rejected here, because the catalogue of a deposed leader may be
      // stale. The state machine decides when it applies the command.
      QueueDescriptor queue = catalogue.queues().find(batch.queue());
      return Result.accepted(
          new BatchRef(
              queue == null ? QueueId.NONE : queue.id(),
              ScopedKey.of(tenant, batch.uniqueKey()),
              MessageId.parse(batch.messageId()).orElseThrow()));
    };
  }
}
