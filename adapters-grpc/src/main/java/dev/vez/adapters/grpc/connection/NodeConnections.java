package dev.vez.adapters.grpc.connection;

import dev.vez.ports.peers.NodeTls;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The connections on the cluster port. A connection is untrusted until its TLS handshake completes.
 * At the limit, a new connection replaces the oldest untrusted one. So unauthenticated peers cannot
 * exhaust this process's file descriptors, and only a few handshakes at a time can delay
 * heartbeats.
 */
public final class NodeConnections extends ServerTransportFilter {

  /** Maximum number of connections whose handshake is not complete. */
  static final int UNVERIFIED_MAX = 128;

  private static final Attributes.Key<Long> NODE_ID = Attributes.Key.create("dev.vez.node-id");

  private final NodeTls tls;

  /** Connections whose handshake is not complete, oldest first. Guarded by itself. */
  private final SequencedMap<SocketAddress, Channel> unverified = new LinkedHashMap<>();

  public NodeConnections(NodeTls tls) {
    this.tls = tls;
  }

  /** Returns the ID of the node that has opened a connection, 0 if its certificate has expired. */
  public static long nodeId(Attributes attributes) {
    @Nullable Long node = attributes.get(NODE_ID);
    return node == null ? 0 : node;
  }

  /** Returns the handler for the server's channel, which receives new connections. */
  public ChannelHandler gate() {
    return new Gate();
  }

  @Override
  public Attributes transportReady(Attributes attributes) {
    @Nullable SocketAddress address = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    @Nullable SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    synchronized (unverified) {
      unverified.remove(address);
    }
    return attributes.toBuilder().set(NODE_ID, session == null ? 0 : nodeOf(session)).build();
  }

  private long nodeOf(SSLSession session) {
    try {
      return tls.nodeId(session);
    } catch (CertificateException expired) {
      return 0;
    }
  }

  @Sharable
  private final class Gate extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      Channel accepted = (Channel) message;
      SocketAddress address = accepted.remoteAddress();
      if (address == null) { // The connection is already closed.
        accepted.unsafe().closeForcibly();
        return;
      }
      Map.@Nullable Entry<SocketAddress, Channel> replaced = null;
      synchronized (unverified) {
        unverified.put(address, accepted);
        if (unverified.size() > UNVERIFIED_MAX) {
          replaced = unverified.pollFirstEntry();
        }
      }
      if (replaced != null) {
        Channel oldest = replaced.getValue();
        oldest.eventLoop().execute(() -> oldest.unsafe().close(oldest.voidPromise()));
      }
      var _ =
          accepted
              .closeFuture()
              .addListener(
                  _ -> {
                    synchronized (unverified) {
                      unverified.remove(address, accepted);
                    }
                  });
      context.fireChannelRead(accepted);
    }
  }
}
