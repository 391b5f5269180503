package dev.vez.engine.cluster.routing;

import dev.vez.domain.command.CatalogueCommand;
import dev.vez.engine.access.ApiKeyChanges;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;

/** Changes API keys. Any node accepts a change and forwards it to the leader. */
public final class ApiKeyChangesAtLeader implements ApiKeyChanges {

  private final ApiKeyChanges local;
  private final LeaderRouter router;
  private final PeerClient peerClient;

  /**
   * @param local commits changes if this node is the leader
   */
  public ApiKeyChangesAtLeader(ApiKeyChanges local, LeaderRouter router, PeerClient peerClient) {
    this.local = local;
    this.router = router;
    this.peerClient = peerClient;
  }

  @Override
  public CompletionStage<Result<Done>> commit(CatalogueCommand change) {
    return router.call(
        () -> local.commit(change),
        leader ->
            peerClient.ask(
                leader.nodeId(),
                peerClient
                    .question()
                    .setApiKeyChange(PeerCodec.wire(LogEntryCodec.encodeCommand(change))),
                answer -> answer.hasDone() ? Done.INSTANCE : null));
  }
}
