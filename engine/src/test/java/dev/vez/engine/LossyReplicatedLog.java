package dev.vez.engine;

import dev.vez.engine.standalone.StandaloneLog;
import dev.vez.ports.consensus.ForwardingLog;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.runtime.RandomSource;
import dev.vez.ports.storage.AppliedPosition;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * A log that loses proposals, rejects them, commits them late, or commits them without reporting
 * it.
 */
final class LossyReplicatedLog extends ForwardingLog {

  private final RandomSource chance;
  private final BooleanSupplier isLossy;
  private final ArrayDeque<Runnable> late = new ArrayDeque<>();

  /**
   * @param isLossy whether the log is unreliable at the moment
   */
  LossyReplicatedLog(AppliedPosition applied, RandomSource chance, BooleanSupplier isLossy) {
    super(new StandaloneLog(applied));
    this.chance = chance;
    this.isLossy = isLossy;
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    if (!late.isEmpty() && upTo(2) == 0) {
      late.remove().run();
    }
    if (!isLossy.getAsBoolean()) {
      return super.propose(expectedTerm, entry);
    }
    return switch (upTo(6)) {
      case 0 -> unknown();
      case 1 -> CompletableFuture.completedFuture(new ProposalResult.NotLeader());
      case 2 -> {
        late.add(() -> super.propose(expectedTerm, entry));
        yield unknown();
      }
      case 3 -> {
        super.propose(expectedTerm, entry);
        yield unknown();
      }
      default -> super.propose(expectedTerm, entry);
    };
  }

  private int upTo(int bound) {
    return (int) Long.remainderUnsigned(chance.nextLong(), bound);
  }

  private static CompletionStage<ProposalResult> unknown() {
    return CompletableFuture.completedFuture(new ProposalResult.Unknown("lost by the test"));
  }
}
