package dev.vez.simulation.world;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.MessageLedger.Standing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Checks kept outcomes for the {@link MessageLedger}. */
final class OutcomeRules {

  private final BiConsumer<Invariant, String> misstep;
  private final LedgerEntry entry;
  private final Map<RecordKey, JobRecord> outcomes = new HashMap<>();

  OutcomeRules(BiConsumer<Invariant, String> misstep, LedgerEntry entry) {
    this.misstep = misstep;
    this.entry = entry;
  }

  void restore(RecordImage image) {
    image.all().forEach(this::put);
  }

  boolean hasOutcomes() {
    return !outcomes.isEmpty();
  }

  /** Checks that an outcome stays until its time is over, or its job is redriven. */
  void follow(List<Mutation> mutations) {
    for (Mutation mutation : mutations) {
      JobRecord earlier =
          switch (mutation) {
            case Mutation.Put(var record, _) -> put(record);
            case Mutation.Remove(var key) -> outcomes.remove(key);
            case Mutation.RemoveQueue _ -> null; // The workload deletes no queue that has outcomes.
          };
      if (earlier != null
          && entry.nowMicros() < earlier.place().micros()
          && Objects.equals(entry.before(earlier.id()), entry.now(earlier.id()))) {
        misstep.accept(Invariant.OUTCOME_KEPT, "an outcome has changed or ended early: " + earlier);
      }
    }
  }

  /** Returns the outcome that the record replaces, or null. */
  private @Nullable JobRecord put(StateRecord record) {
    if (!(record instanceof JobRecord job)) {
      return null;
    }
    return job.details() instanceof JobDetails.Outcome
        ? outcomes.put(job.key(), job)
        : outcomes.remove(job.key());
  }

  /**
   * Checks the outcome of a job that has left its queue, after {@link #follow}.
   *
   * @param mayBeAcked whether the entry has an ack for it
   * @param mayBeReplaced whether a newer job has taken its key
   */
  void judgeEnd(
      Standing before, @Nullable Standing now, boolean mayBeAcked, boolean mayBeReplaced) {
    MessageId id = before.message().id();
    JobRecord kept = outcomes.get(new RecordKey.OfJob(before.queue(), id));
    long keepMicros = before.traits().keepMillis() * 1_000;
    long keptMicros = kept == null ? 0 : kept.place().micros() - entry.nowMicros();
    boolean isValid =
        kept == null
            || switch ((JobDetails.Outcome) kept.details()) {
              case DEAD -> now != null;
              case SUCCEEDED -> now == null && mayBeAcked;
              case REPLACED -> now == null && mayBeReplaced;
              case CANCELLED -> now == null && entry.mayHaveDropped(before);
              case EXPIRED -> now == null && before.traits().hasExpired(entry.nowMicros());
            };
    if (!isValid
        || keptMicros < keepMicros
        || (keptMicros > keepMicros && !entry.mayHaveSkippedFor(id))) {
      misstep.accept(Invariant.OUTCOME_KEPT, "the outcome of " + before + " is " + kept);
    }
  }
}
