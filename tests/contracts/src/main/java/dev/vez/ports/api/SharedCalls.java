package dev.vez.ports.api;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Relays the calls of Java interfaces to the leader, between nodes that run in one process, as a
 * cluster relays client calls. The nodes exchange numeric handles instead of serialized requests
 * and responses.
 *
 * @param <N> a node
 */
public final class SharedCalls<N> {

  /** First byte of all relayed calls. No request of the engine begins with it. */
  private static final byte RELAYED = 0;

  private static final long TIMEOUT_MILLIS = 86_400_000;

  private final Function<N, CallRouter> routers;
  private final Map<Long, Object> kept = new ConcurrentHashMap<>();
  private final AtomicLong last = new AtomicLong();

  /**
   * @param routers returns the router of a node
   */
  public SharedCalls(Function<N, CallRouter> routers) {
    this.routers = routers;
  }

  /** A call that any node can execute. */
  @FunctionalInterface
  private interface Execution<N> {
    CompletionStage<Result<Object>> at(N node);
  }

  /**
   * Returns a service at {@code node} whose calls are executed at the leader.
   *
   * @param peers sends the calls to other nodes; null for a standalone node
   * @param service returns the service of a node's replica of a group
   * @param routes returns the route of a call with these arguments
   */
  public <S> S relayed(
      Class<S> type,
      N node,
      @Nullable PeerTransport peers,
      BiFunction<N, GroupId, S> service,
      BiFunction<Method, Object[], Route> routes) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              Route route = routes.apply(method, arguments);
              Execution<N> call =
                  at ->
                      routers
                          .apply(at)
                          .callHere(
                              route, group -> invoke(service.apply(at, group), method, arguments));
              return routers
                  .apply(node)
                  .call(
                      route,
                      group -> invoke(service.apply(node, group), method, arguments),
                      leader ->
                          Objects.requireNonNull(peers)
                              .ask(leader.address(), Lane.ENGINE, keep(call), TIMEOUT_MILLIS)
                              .thenApply(this::result));
            }));
  }

  @SuppressWarnings("unchecked")
  private Result<Object> result(PeerResponse response) {
    return switch (response) {
      case PeerResponse.Answered(var number) -> (Result<Object>) find(number);
      case PeerResponse.NotTaken _, PeerResponse.Incompatible _ ->
          Result.rejected(new Rejection.LeaderUnknown());
      case PeerResponse.Unknown(var why) -> Result.rejected(new Rejection.OutcomeUnknown(why));
    };
  }

  /** Returns a service that executes relayed calls at {@code node}, and passes on all others. */
  @SuppressWarnings("unchecked")
  public PeerService serving(N node, PeerService others) {
    return (caller, request) ->
        request.size() > 0 && request.at(0) == RELAYED
            ? ((Execution<N>) find(request)).at(node).thenApply(this::keep)
            : others.asked(caller, request);
  }

  @SuppressWarnings("unchecked")
  private static CompletionStage<Result<Object>> invoke(
      Object service, Method method, Object[] arguments) {
    try {
      return (CompletionStage<Result<Object>>) method.invoke(service, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private Bytes keep(Object value) {
    long number = last.incrementAndGet();
    kept.put(number, value);
    return Bytes.wrap(ByteBuffer.allocate(1 + Long.BYTES).put(RELAYED).putLong(number).array());
  }

  private Object find(Bytes number) {
    // Each number arrives once at most.
    return Objects.requireNonNull(
        kept.remove(ByteBuffer.wrap(number.toByteArray()).getLong(1)), "Expected a known number");
  }
}
