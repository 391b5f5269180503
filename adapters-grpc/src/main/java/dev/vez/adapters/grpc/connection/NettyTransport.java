package dev.vez.adapters.grpc.connection;

import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Netty's threads and channels, selected the way gRPC selects them. The server creates its own,
 * because gRPC does not otherwise allow a handler for new connections.
 */
public final class NettyTransport implements AutoCloseable {

  private final boolean hasEpoll = Epoll.isAvailable();
  private final EventLoopGroup acceptor = threads(1, "grpc-acceptor");

  /**
   * One thread per core, as in gRPC's own transport. With Netty's default of two, each thread finds
   * fewer messages when it wakes up, and the broker needs more CPU time per message.
   */
  private final EventLoopGroup workers =
      threads(Runtime.getRuntime().availableProcessors(), "grpc-worker");

  /**
   * Configures a server to use these threads.
   *
   * @param gate handles every accepted connection before gRPC does
   */
  public void applyTo(NettyServerBuilder builder, ChannelHandler gate) {
    builder
        .bossEventLoopGroup(acceptor)
        .workerEventLoopGroup(workers)
        .channelFactory(
            () -> {
              ServerChannel channel =
                  hasEpoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
              channel.pipeline().addLast(gate);
              return channel;
            });
  }

  private EventLoopGroup threads(int count, String name) {
    IoHandlerFactory how = hasEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    return new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory(name, true), how);
  }

  /** Stops the threads. Call this after the server has stopped. */
  @Override
  public void close() {
    var _ = acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    var _ = workers.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
