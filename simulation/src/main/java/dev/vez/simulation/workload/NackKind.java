package dev.vez.simulation.workload;

import dev.vez.ports.delivery.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer says with a nack.
 *
 * @param verdict null to leave the decision to the queue
 * @param isAbandoned whether the handler still runs
 */
record NackKind(@Nullable Verdict verdict, boolean isAbandoned) {

  static final NackKind PLAIN = new NackKind(null, false);
  static final NackKind ABANDONED = new NackKind(null, true);

  static NackKind of(Verdict verdict) {
    return new NackKind(verdict, false);
  }
}
