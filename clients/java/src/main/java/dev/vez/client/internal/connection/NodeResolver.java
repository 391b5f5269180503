package dev.vez.client.internal.connection;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the network addresses of several nodes. gRPC's own resolver accepts only one name. The
 * certificate of a node must match the name under which the node was found.
 */
final class NodeResolver extends NameResolver {

  private final List<NodeAddress> nodes;
  private final Args args;
  private @Nullable Listener2 listener;

  private NodeResolver(List<NodeAddress> nodes, Args args) {
    this.nodes = nodes;
    this.args = args;
  }

  @Override
  public String getServiceAuthority() {
    return nodes.stream().map(NodeAddress::authority).collect(Collectors.joining(","));
  }

  @Override
  public void start(Listener2 listener) {
    this.listener = listener;
    refresh();
  }

  @Override
  public void refresh() {
    Listener2 current = Objects.requireNonNull(listener);
    Objects.requireNonNull(args.getOffloadExecutor())
        .execute(
            () -> {
              ResolutionResult found =
                  ResolutionResult.newBuilder().setAddressesOrError(findAll()).build();
              args.getSynchronizationContext().execute(() -> current.onResult2(found));
            });
  }

  /** Returns the addresses of all nodes whose names are known, or an error if none is. */
  private StatusOr<List<EquivalentAddressGroup>> findAll() {
    List<EquivalentAddressGroup> found = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (NodeAddress node : nodes) {
      Attributes name =
          Attributes.newBuilder()
              .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, node.authority())
              .build();
      try {
        // Netty would connect to ::1, where a broker that listens on IPv4 does not answer.
        String host = node.host().equals("0.0.0.0") ? "127.0.0.1" : node.host();
        for (InetAddress address : InetAddress.getAllByName(host)) {
          found.add(new EquivalentAddressGroup(new InetSocketAddress(address, node.port()), name));
        }
      } catch (UnknownHostException e) {
        unknown.add(node.host());
      }
    }
    return found.isEmpty()
        ? StatusOr.fromStatus(
            Status.UNAVAILABLE
                .withDescription("unknown host: " + unknown)
                .withCause(new UnknownHostException(unknown.toString())))
        : StatusOr.fromValue(found);
  }

  @Override
  public void shutdown() {}

  /** Creates the resolver of one channel, whatever its target is. */
  static final class Provider extends NameResolverProvider {

    private final List<NodeAddress> nodes;

    Provider(List<NodeAddress> nodes) {
      this.nodes = nodes;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    @Override
    protected int priority() {
      return 5; // The default. There is no other resolver in the registry of the channel.
    }

    @Override
    public String getDefaultScheme() {
      return "vez";
    }

    @Override
    public NameResolver newNameResolver(URI target, Args args) {
      return new NodeResolver(nodes, args);
    }
  }
}
