package dev.vez.adapters.grpc.codec;

import dev.vez.domain.message.MessageTraits;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.protos.vez.v1.BatchCounts;
import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.Delivery;

/** Converts job batches between protobuf and the API port's types. */
public final class BatchCodec {
  private BatchCodec() {}

  public static BatchKey key(BatchRef batch) {
    return new BatchKey(batch.getQueue(), batch.getUniqueKey(), batch.getMessageId());
  }

  static BatchRef ref(BatchKey batch) {
    return BatchRef.newBuilder()
        .setQueue(batch.queue())
        .setUniqueKey(batch.uniqueKey())
        .setMessageId(batch.messageId())
        .build();
  }

  static BatchCounts counts(dev.vez.domain.message.BatchCounts counts) {
    return BatchCounts.newBuilder()
        .setUnfinished(counts.unfinished())
        .setSucceeded(counts.succeeded())
        .setFailed(counts.failed())
        .setDropped(counts.dropped())
        .setAllSucceeded(counts.allSucceeded())
        .build();
  }

  /**
   * Returns a builder with the job's batch if it is a member, counts if it is a follow-up, and its
   * schedule if it is a run.
   */
  public static Delivery.Builder delivery(dev.vez.ports.delivery.Delivery delivery) {
    Delivery.Builder encoded = Delivery.newBuilder();
    BatchKey batch = delivery.batch();
    if (batch != null) {
      encoded.setBatch(ref(batch));
    }
    MessageTraits.Run run = delivery.message().traits().run();
    if (run != null) {
      encoded.setRun(LookupCodec.run(run));
    }
    var counts = delivery.message().traits().counts();
    return counts == null ? encoded : encoded.setCounts(counts(counts));
  }
}
