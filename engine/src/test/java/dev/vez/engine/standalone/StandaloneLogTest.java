package dev.vez.engine.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.Tick;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.ports.consensus.ForwardingListener;
import dev.vez.ports.consensus.RecordingListener;
import dev.vez.ports.consensus.ReplicatedLogContract;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryStateStores;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The standalone log fulfils the contract, and may omit the bytes of proposals. */
class StandaloneLogTest extends ReplicatedLogContract {

  private static final AppliedPosition APPLIED = new AppliedPosition(5, 2);

  @Override
  protected ReplicatedLogFactory groups() {
    return (group, applied, members) -> new StandaloneLog(applied);
  }

  @Override
  protected void await(BooleanSupplier condition) {
    assertThat(condition.getAsBoolean()).isTrue();
  }

  @Test
  void shouldHandProposalsOverAsTheyAreUnderTheNextIndex() {
    Heard heard = new Heard();
    StandaloneLog group = new StandaloneLog(APPLIED);
    group.start(5, heard);
    Proposal proposal = new Proposal(3, 1, 1_000, List.of(new Tick()));

    assertThat(group.commit(proposal)).isTrue();
    assertThat(group.propose(3, new byte[] {1})).isCompleted();
    assertThat(group.commit(proposal)).isTrue();

    assertThat(heard.entries).containsExactly("6 in 3: Tick", "7 in 3: bytes", "8 in 3: Tick");
  }

  @Test
  void shouldNotCommitAProposalOfAnotherTermOrOnceItHasStopped() {
    Heard heard = new Heard();
    StandaloneLog group = new StandaloneLog(APPLIED);
    group.start(5, heard);

    assertThat(group.commit(new Proposal(2, 1, 1_000, List.of(new Tick())))).isFalse();
    group.stop("by the test");
    assertThat(group.commit(new Proposal(3, 1, 1_000, List.of(new Tick())))).isFalse();

    assertThat(heard.entries).isEmpty();
  }

  private static final class Heard extends ForwardingListener
      implements InProcessConsensusListener {

    private final List<String> entries = new ArrayList<>();

    Heard() {
      super(new RecordingListener(new InMemoryStateStores().open(0)));
    }

    @Override
    public void onCommitted(long index, long term, Proposal proposal) {
      entries.add(
          index + " in " + term + ": " + proposal.commands().getFirst().getClass().getSimpleName());
    }

    @Override
    public void onCommitted(long index, long term, byte[] entry) {
      entries.add(index + " in " + term + ": bytes");
    }

    @Override
    public void onFailed(Throwable cause) {
      entries.add("failed");
    }
  }
}
