package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import org.jspecify.annotations.Nullable;

/**
 * Makes JRaft use {@link PeerRpcClient} for all requests to other nodes. JRaft finds this class
 * through its service loader.
 */
@SPI(priority = 1)
public final class PeerRpcFactory implements RaftRpcFactory {

  /** Called by JRaft's service loader. */
  public PeerRpcFactory() {}

  /** Only JRaft's own transport needs serializers. */
  @Override
  public void registerProtobufSerializer(String className, Object... instances) {}

  @Override
  public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
    return new PeerRpcClient();
  }

  @Override
  public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
    throw new UnsupportedOperationException("Unused: PeerRequests serves all requests");
  }

  /**
   * Disables response ordering for append requests, which only JRaft's own transport needs. JRaft
   * loses that order when a follower that falls behind rejects entries, and then does not respond
   * until the requests time out.
   */
  @Override
  public boolean isReplicatorPipelineEnabled() {
    return false;
  }
}
