package dev.vez.simulation.world;

import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.engine.standalone.InProcessConsensusListener;
import dev.vez.engine.standalone.InProcessLog;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.ForwardingListener;
import dev.vez.ports.consensus.ForwardingLog;
import dev.vez.ports.consensus.ReplicatedLog;

/** Reports each committed entry to the {@link LogWatch} before the node receives it. */
final class WatchedLog extends ForwardingLog implements InProcessLog {

  private final ReplicatedLog log;
  private final LogWatch watch;

  WatchedLog(ReplicatedLog log, LogWatch watch) {
    super(log);
    this.log = log;
    this.watch = watch;
  }

  @Override
  public void start(long appliedIndex, ConsensusListener listener) {
    log.start(appliedIndex, new Watcher(listener));
  }

  @Override
  public boolean commit(Proposal proposal) {
    return log instanceof InProcessLog alone && alone.commit(proposal);
  }

  private final class Watcher extends ForwardingListener implements InProcessConsensusListener {

    private final ConsensusListener listener;

    Watcher(ConsensusListener listener) {
      super(listener);
      this.listener = listener;
    }

    @Override
    public void onCommitted(long index, long term, byte[] entry) {
      watch.committed(index, term, entry);
      listener.onCommitted(index, term, entry);
    }

    @Override
    public void onCommitted(long index, long term, Proposal proposal) {
      watch.committed(index, term, LogEntryCodec.encode(proposal));
      if (listener instanceof InProcessConsensusListener direct) {
        direct.onCommitted(index, term, proposal);
      } else {
        listener.onCommitted(index, term, LogEntryCodec.encode(proposal));
      }
    }
  }
}
