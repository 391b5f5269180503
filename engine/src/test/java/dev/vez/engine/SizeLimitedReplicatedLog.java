package dev.vez.engine;

import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.engine.standalone.StandaloneLog;
import dev.vez.ports.consensus.ForwardingLog;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.storage.AppliedPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A log with a limit on the size of entries, as in a cluster. Keeps all proposals. */
public final class SizeLimitedReplicatedLog extends ForwardingLog {

  private final int entryBytesMax;
  private final List<Proposal> proposals = new ArrayList<>();

  public SizeLimitedReplicatedLog(AppliedPosition applied, int entryBytesMax) {
    super(new StandaloneLog(applied));
    this.entryBytesMax = entryBytesMax;
  }

  /** All proposals so far. */
  public List<Proposal> proposals() {
    return List.copyOf(proposals);
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    ReplicatedLog.checkEntry(entry, entryBytesMax);
    proposals.add(LogEntryCodec.decode(entry.clone()));
    return super.propose(expectedTerm, entry);
  }
}
