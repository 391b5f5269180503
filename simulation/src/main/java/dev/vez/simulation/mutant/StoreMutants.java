package dev.vez.simulation.mutant;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.NodeFactory;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Stores that lose or alter records. */
final class StoreMutants {

  private StoreMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "sync-does-nothing",
            "Acknowledged data is not synced.",
            "nats-server#7564, etcd#14370",
            Patches.store(
                store ->
                    new ForwardingStore(store) {
                      @Override
                      public void sync() {}
                    })),
        new Mutant(
            "sync-error-swallowed",
            "A failed sync is reported as successful.",
            "PostgreSQL before 12",
            Patches.store(
                store ->
                    new ForwardingStore(store) {
                      @Override
                      public void sync() {
                        quietly(store::sync);
                      }
                    })),
        new Mutant(
            "write-error-swallowed",
            "A failed write is reported as successful.",
            "",
            Patches.store(
                store ->
                    new ForwardingStore(store) {
                      @Override
                      public void write(StoreWrite write) {
                        quietly(() -> store.write(write));
                      }
                    })),
        missing("consumers", "", it -> it instanceof ConsumerRecord),
        missing("flows", "Temporal", it -> it instanceof FlowRecord),
        missing("leases", "", it -> it instanceof LeaseRecord),
        missing("log-time", "", it -> it instanceof GroupRecord),
        missing("messages", "", it -> it instanceof MessageRecord),
        missing("payloads", "", it -> it instanceof PayloadRecord),
        missing("names", "", it -> it instanceof UniqueKeyRecord)
            .foundBy(Invariant.MESSAGE_IN_EXACTLY_ONE_PLACE),
        left("lease", "", RecordKey.Type.LEASE),
        left("message", "", RecordKey.Type.MESSAGE),
        left("consumer", "", RecordKey.Type.CONSUMER),
        left("payload", "", RecordKey.Type.PAYLOAD),
        left("flow", "", RecordKey.Type.FLOW),
        new Mutant(
            "deleted-rows-stay",
            "The rows of a deleted queue remain in the store.",
            "",
            Patches.dropping(mutation -> mutation instanceof Mutation.RemoveQueue)),
        forgotten("leases", "", RecordKey.Type.LEASE),
        forgotten("consumers", "", RecordKey.Type.CONSUMER),
        forgotten("flows", "nats-server#7556", RecordKey.Type.FLOW),
        new Mutant(
            "page-skips-a-message",
            "A page of a flow omits its first message.",
            "Redpanda 21.10.1",
            Patches.store(
                store ->
                    new ForwardingStore(store) {
                      @Override
                      public List<MessageRecord> readMessages(
                          QueueId queue, String tenant, MessagePosition from, int limit) {
                        List<MessageRecord> page =
                            store.readMessages(queue, tenant, from, limit + 1);
                        return page.size() < 2 ? page : page.subList(1, page.size());
                      }
                    })),
        new Mutant(
            "attempts-not-kept",
            "Messages are written to the store without their attempts.",
            "",
            Patches.store(
                store ->
                    new ForwardingStore(store) {
                      @Override
                      public void write(StoreWrite write) {
                        store.write(
                            new StoreWrite(
                                write.position(),
                                write.mutations().stream()
                                    .map(StoreMutants::withoutAttempts)
                                    .toList()));
                      }
                    })),
        new Mutant(
            "payload-of-another",
            "A message is read with the payload of the previous one.",
            "",
            Patches.store(
                store ->
                    new ForwardingStore(store) {
                      @Override
                      public Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
                        Optional<Bytes> before =
                            store.readPayload(queue, new MessagePosition(published.index() - 1, 0));
                        return before.isPresent() ? before : store.readPayload(queue, published);
                      }
                    })));
  }

  /** Never writes records of one kind. */
  private static Mutant missing(String what, String seenIn, Predicate<StateRecord> isMeant) {
    return new Mutant(
        what + "-not-stored",
        "The store does not write " + what + ".",
        seenIn,
        Patches.dropping(
            mutation -> mutation instanceof Mutation.Put(var record, _) && isMeant.test(record)));
  }

  /** Never removes rows of one kind. */
  private static Mutant left(String what, String seenIn, RecordKey.Type type) {
    return new Mutant(
        what + "-rows-stay",
        "The store does not remove the row of a deleted " + what + ".",
        seenIn,
        Patches.dropping(
            mutation -> mutation instanceof Mutation.Remove(RecordKey key) && key.type() == type));
  }

  /** Ignores rows of one kind during recovery. */
  private static Mutant forgotten(String what, String seenIn, RecordKey.Type type) {
    NodeFactory fittings =
        Patches.store(
            store ->
                new ForwardingStore(store) {
                  @Override
                  public void scan(RecordKey.Type asked, Consumer<? super StateRecord> visitor) {
                    if (asked != type) {
                      store.scan(asked, visitor);
                    }
                  }
                });
    return new Mutant(
        what + "-not-recovered",
        "A restart or a snapshot loses the " + what + ".",
        seenIn,
        fittings);
  }

  private static Mutation withoutAttempts(Mutation mutation) {
    if (mutation instanceof Mutation.Put(MessageRecord record, _)) {
      MessageMetadata message = record.message();
      return new Mutation.Put(
          new MessageRecord(
              record.queue(),
              record.tenant(),
              record.position(),
              new MessageMetadata(
                  message.id(),
                  message.published(),
                  message.weight(),
                  message.sharedLimits(),
                  message.amounts(),
                  0,
                  message.publishedAtMillis(),
                  message.payloadHash(),
                  message.failuresHash(),
                  message.traits())));
    }
    return mutation;
  }

  private static void quietly(Runnable task) {
    try {
      task.run();
    } catch (StoreException swallowed) {
      // Swallowing the exception is the defect.
    }
  }
}
