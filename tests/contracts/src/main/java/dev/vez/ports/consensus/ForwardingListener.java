package dev.vez.ports.consensus;

import dev.vez.ports.storage.AppliedPosition;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;

/** Delegates to another listener. Subclasses override single methods. */
public abstract class ForwardingListener implements ConsensusListener {

  private final ConsensusListener listener;

  protected ForwardingListener(ConsensusListener listener) {
    this.listener = listener;
  }

  @Override
  public void onCommitted(long index, long term, byte[] entry) {
    listener.onCommitted(index, term, entry);
  }

  @Override
  public void onLeaderReady(long term) {
    listener.onLeaderReady(term);
  }

  @Override
  public void onLeadershipLost(long term) {
    listener.onLeadershipLost(term);
  }

  @Override
  public void onLeaderKnown(long nodeId) {
    listener.onLeaderKnown(nodeId);
  }

  @Override
  public CompletionStage<AppliedPosition> onSnapshotRequested(Path folder) {
    return listener.onSnapshotRequested(folder);
  }

  @Override
  public CompletionStage<AppliedPosition> onSnapshotInstalled(Path folder) {
    return listener.onSnapshotInstalled(folder);
  }

  @Override
  public void onFailed(Throwable cause) {
    listener.onFailed(cause);
  }
}
