package dev.vez.client.internal.connection;

import dev.vez.client.internal.Arguments;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.NameResolverRegistry;
import io.grpc.stub.MetadataUtils;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Opens and closes the gRPC channel to a broker or cluster. */
public final class Channels {

  private static final long CLOSE_WAIT_SECONDS = 2;

  /**
   * Time without traffic after which the client pings the node. Otherwise, consumers would never
   * notice that the node hangs, or has lost its power or its network. gRPC allows no shorter time.
   */
  private static final long PING_SECONDS = 10;

  /** A node that does not answer in this time is replaced by another. */
  private static final long PING_TIMEOUT_SECONDS = 10;

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  static {
    LoadBalancerRegistry.getDefaultRegistry().register(new HappyEyeballsLoadBalancer.Provider());
  }

  private Channels() {}

  /**
   * Configures a channel that connects lazily to one of the nodes, and fails over to the others.
   *
   * @param apiKey empty for none
   */
  public static ManagedChannelBuilder<?> builder(
      List<NodeAddress> nodes, ChannelCredentials credentials, String apiKey, int maxMessageBytes) {
    NameResolverRegistry names = new NameResolverRegistry();
    names.register(new NodeResolver.Provider(nodes.stream().distinct().toList()));
    return Grpc.newChannelBuilder("vez:///", credentials, names)
        .defaultLoadBalancingPolicy(HappyEyeballsLoadBalancer.Provider.POLICY)
        .intercept(interceptors(apiKey))
        .directExecutor()
        .maxInboundMessageSize(maxMessageBytes)
        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .keepAliveWithoutCalls(true);
  }

  /** Adds the token to each call. */
  private static List<ClientInterceptor> interceptors(String apiKey) {
    if (apiKey.isEmpty()) {
      return List.of();
    }
    Metadata headers = new Metadata();
    headers.put(AUTHORIZATION, "Bearer " + apiKey);
    return List.of(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Connects now. Fails with a {@link CallException} if the first attempt fails or times out. */
  public static CompletableFuture<Void> connect(ManagedChannel channel, Duration timeout) {
    CompletableFuture<Void> connected = new CompletableFuture<>();
    watch(channel, connected);
    return connected
        .orTimeout(Arguments.nanos(timeout), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(
            cause -> CompletableFuture.failedFuture(Failures.unreachable(channel, cause)));
  }

  private static void watch(ManagedChannel channel, CompletableFuture<Void> connected) {
    ConnectivityState state = channel.getState(true);
    switch (state) {
      case READY -> connected.complete(null);
      case TRANSIENT_FAILURE, SHUTDOWN ->
          connected.completeExceptionally(new ConnectException(state.name()));
      case IDLE, CONNECTING ->
          channel.notifyWhenStateChanged(state, () -> watch(channel, connected));
    }
  }

  /** Cancels all calls, and waits briefly for the connection to end. */
  public static void close(ManagedChannel channel) {
    channel.shutdownNow();
    try {
      boolean unused = channel.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
