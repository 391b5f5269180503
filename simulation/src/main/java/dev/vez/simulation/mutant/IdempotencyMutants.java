package dev.vez.simulation.mutant;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Brokers that miss duplicates, or mistake another message for a duplicate. */
final class IdempotencyMutants {

  private IdempotencyMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "keys-not-stored",
                "Idempotency keys are only known within the entry that uses them.",
                "",
                Patches.dropping(
                    mutation -> mutation instanceof Mutation.Put(IdempotencyKeyRecord _, _)))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        new Mutant(
                "keys-forgotten-by-restart",
                "A restart or a snapshot loses the idempotency keys.",
                "",
                Patches.store(Forgetful::new))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        new Mutant(
                "keys-forgotten-by-new-leader",
                "A leader change loses the idempotency keys.",
                "",
                PatchedBroker.atTakeOver("forgetKeys"))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        new Mutant(
                "key-window-too-short",
                "An idempotency key expires long before its window ends.",
                "",
                new PatchedBroker(
                    ClassPatch.constant("queue.IdempotencyKeys", "windowMicros", 1_000, 5)))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        new Mutant(
                "key-window-ignored",
                "An idempotency key never expires.",
                "",
                new PatchedBroker(
                    ClassPatch.constant("queue.IdempotencyKeys", "windowMicros", 1_000, 1_000_000)))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        new Mutant(
                "key-forgotten-before-message",
                "An idempotency key is forgotten after its window, although its message is still"
                    + " queued.",
                "Azure/azure-service-bus#266",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.IdempotencyKeys",
                        "outlastsWindow",
                        code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY),
        new Mutant(
                "retry-key-ignored",
                "A message that is sent again with its retry key is accepted again.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.AcceptedPositions", "find", code -> code.aconst_null().areturn())))
            .foundBy(Invariant.ONE_MESSAGE_PER_KEY)
            .needing(Feature.RETRY_KEYS));
  }

  /**
   * Finds only the idempotency keys that were written since it was opened, so that a restart
   * forgets all others.
   */
  private static final class Forgetful extends ForwardingStore {

    private final StateStore store;
    private final Set<IdempotencyKeyRecord> written = new HashSet<>();

    Forgetful(StateStore store) {
      super(store);
      this.store = store;
    }

    @Override
    public void write(StoreWrite write) {
      store.write(write);
      for (Mutation mutation : write.mutations()) {
        if (mutation instanceof Mutation.Put(IdempotencyKeyRecord used, _)) {
          written.add(used);
        }
      }
    }

    @Override
    public Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey) {
      return store.readIdempotencyKey(queue, idempotencyKey).filter(written::contains);
    }
  }
}
