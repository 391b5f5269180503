package dev.vez.engine.messaging;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.ports.api.RekeyProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The first failures of each queue's last rekey on this node. Thread-safe. */
final class RekeyFailures {

  private static final int FAILURES_MAX = 10;

  private record Rekey(SweepId id, List<RekeyProgress.Failure> failures) {}

  private final Predicate<QueueId> exists;
  private final Map<QueueId, Rekey> rekeys = new HashMap<>();

  /**
   * @param exists whether a queue still exists; the failures of others are forgotten
   */
  RekeyFailures(Predicate<QueueId> exists) {
    this.exists = exists;
  }

  synchronized void add(QueueId queue, SweepId rekey, RekeyProgress.Failure failure) {
    Rekey known = rekeys.get(queue);
    if (known == null || !known.id().equals(rekey)) {
      rekeys.keySet().removeIf(exists.negate());
      known = new Rekey(rekey, new ArrayList<>());
      rekeys.put(queue, known);
    }
    if (known.failures().size() < FAILURES_MAX) {
      known.failures().add(failure);
    }
  }

  synchronized List<RekeyProgress.Failure> of(QueueId queue, SweepId rekey) {
    Rekey known = rekeys.get(queue);
    return known == null || !known.id().equals(rekey) ? List.of() : List.copyOf(known.failures());
  }
}
