package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.Encoded;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.adapters.grpc.connection.ClientMemory;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.CallRouter.Destination;
import dev.vez.ports.api.CallRouter.Leader;
import dev.vez.ports.api.Route;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.ErrorReason;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Relays client calls to the leader of their Raft group: the same method with the same bytes. The
 * leader treats them like calls from its own clients. It executes or rejects a relayed call, and
 * never relays it again.
 *
 * <p>A unary call is resent to the next leader if the first leader definitely did not execute it. A
 * stream is bound to one leader, and ends when that leader does.
 */
public final class CallRelay {

  /** No-op relay, for a standalone node and for calls that every node executes locally. */
  public static final CallRelay NONE =
      new CallRelay(
          CallRouter.LOCAL,
          address -> {
            throw new IllegalStateException("Relaying is off; cannot reach " + address);
          });

  /** Header of a relayed call: the named group whose part of a list is wanted. */
  private static final Metadata.Key<String> GROUP =
      Metadata.Key.of("vez-group", Metadata.ASCII_STRING_MARSHALLER);

  private final CallRouter router;
  private final Function<String, Channel> nodes;

  /**
   * @param nodes returns the connection to the node at an address
   */
  public CallRelay(CallRouter router, Function<String, Channel> nodes) {
    this.router = router;
    this.nodes = nodes;
  }

  public CallRouter router() {
    return router;
  }

  /**
   * Executes a call of a list method. The node that the client has called asks all groups.
   *
   * @param atLeader executes a request in one group
   */
  <Q, A> CompletionStage<Result<Reply<A>>> list(
      ServerCall<?, A> call,
      Metadata headers,
      Q request,
      GroupQuery.Plan<Q, A> plan,
      BiFunction<Route, Q, CompletionStage<Result<Reply<A>>>> atLeader) {
    Route only = router.hasGroups() ? plan.route(request) : Route.DEFAULT;
    if (only == null && CallOrigin.of(call).isRelayed()) {
      @Nullable String group = headers.get(GROUP);
      only = group == null ? Route.DEFAULT : new Route.ToGroup(group);
    }
    return only != null
        ? atLeader.apply(only, request)
        : plan.run(request, new GroupQuery<>(router.groups(), router::currentGroups, atLeader))
            .thenApply(Result::accepted);
  }

  /**
   * Executes a unary call at the leader.
   *
   * @param request the encoded request
   * @param here executes the call on this node
   */
  <A> CompletionStage<Result<Reply<A>>> call(
      ServerCall<?, A> call,
      Route route,
      Bytes request,
      Function<GroupId, CompletionStage<Result<Reply<A>>>> here) {
    return CallOrigin.of(call).isRelayed()
        ? router.callHere(route, here)
        : router.call(route, here, leader -> send(leader, call, request));
  }

  private <A> CompletionStage<Result<Reply<A>>> send(
      Leader leader, ServerCall<?, A> call, Bytes request) {
    MethodDescriptor<?, A> method = call.getMethodDescriptor();
    CompletableFuture<Result<Reply<A>>> reply = new CompletableFuture<>();
    RequestSentTracer sent = new RequestSentTracer();
    ClientCall<Bytes, A> relayed =
        open(
            leader,
            method.toBuilder(Encoded.MARSHALLER, method.getResponseMarshaller()).build(),
            sent);
    relayed.start(
        new ClientCall.Listener<>() {

          private @Nullable A response;

          @Override
          public void onMessage(A message) {
            response = message;
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            A received = response;
            Rejection rejection = rejection(status, trailers, sent);
            if (status.isOk() && received != null) {
              reply.complete(Result.accepted(new Reply.Response<>(received)));
            } else if (rejection != null) {
              reply.complete(Result.rejected(rejection));
            } else {
              reply.complete(
                  Result.accepted(new Reply.Failure<>(new CallFailure(status, trailers))));
            }
          }
        },
        headers(call, leader));
    relayed.request(2);
    relayed.sendMessage(request);
    relayed.halfClose();
    return reply;
  }

  /**
   * Maps a node or connection failure to a rejection: NotLeader if the call definitely did not
   * execute, otherwise OutcomeUnknown. Returns null if the leader itself returned the error.
   */
  static @Nullable Rejection rejection(Status status, Metadata trailers, RequestSentTracer sent) {
    String reason = RejectionStatus.reasonOf(trailers);
    boolean isNotExecuted =
        !sent.hasLeft()
            || reason.equals(ErrorReason.NOT_LEADER.name())
            || reason.equals(ErrorReason.DRAINING.name())
            // The leader does not accept this node's certificate.
            || (reason.isEmpty() && status.getCode() == Status.Code.UNAUTHENTICATED);
    if (isNotExecuted) {
      return Rejection.NotLeader.of(RejectionStatus.leaderOf(trailers));
    }
    if (!reason.isEmpty()) {
      return null;
    }
    return switch (status.getCode()) {
      // The leader's errors always have a reason, so these are connection errors.
      case UNAVAILABLE, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, INTERNAL, RESOURCE_EXHAUSTED ->
          new Rejection.OutcomeUnknown("no response from the leader: " + status.getCode());
      default -> null;
    };
  }

  /**
   * Starts a stream at the leader. If there may be several groups, it first waits for a request.
   *
   * @param route chooses the group from the first request
   * @param here starts the stream on this node
   */
  <Q, A> ServerCall.Listener<ParsedRequest<Q>> stream(
      ServerCall<ParsedRequest<Q>, A> call,
      Function<Q, Route> route,
      OpenCallRegistry calls,
      Function<GroupId, ServerCall.Listener<ParsedRequest<Q>>> here) {
    Function<Result<Destination>, ServerCall.Listener<ParsedRequest<Q>>> start =
        found ->
            switch (found) {
              case Result.Accepted<Destination>(var to) ->
                  to.leader().isEmpty()
                      ? here.apply(to.group())
                      : relay(to.leader().get(), call, calls);
              case Result.Rejected<Destination>(var reason) -> reject(call, reason);
            };
    if (!router.hasGroups()) {
      return CallOrigin.of(call).isRelayed()
          ? here.apply(GroupId.DEFAULT)
          : after(router.find(Route.DEFAULT), start);
    }
    UnroutedStream<Q> stream =
        new UnroutedStream<>(
            call,
            calls,
            first -> after(find(call, route.apply(first.request()), first.size()), start));
    calls.add(stream);
    return stream;
  }

  /** Finds the leader of a stream, and charges the client for the request that waits meanwhile. */
  private CompletionStage<Result<Destination>> find(
      ServerCall<?, ?> call, Route route, long requestBytes) {
    if (CallOrigin.of(call).isRelayed()) {
      return router.callHere(
          route,
          group ->
              CompletableFuture.completedFuture(
                  Result.accepted(new Destination(group, Optional.empty()))));
    }
    ClientMemory memory = ClientMemory.of(call);
    return memory.takeUnsent(requestBytes)
        ? router.find(route).whenComplete((_, _) -> memory.changeUnsent(-requestBytes))
        : Result.completed(memory.transportExceeded(/* isCertain= */ true));
  }

  private static <T, Q> ServerCall.Listener<Q> after(
      CompletionStage<T> stage, Function<T, ServerCall.Listener<Q>> start) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    return future.isDone() ? start.apply(future.join()) : DelayedListener.after(future, start);
  }

  /** Ends a stream that has not started. */
  static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Rejection reason) {
    RejectionStatus.of(reason).close(call);
    return new ServerCall.Listener<>() {};
  }

  private <Q, A> RelayedStream<Q> relay(
      Leader leader, ServerCall<ParsedRequest<Q>, A> call, OpenCallRegistry calls) {
    RequestSentTracer sent = new RequestSentTracer();
    ClientCall<Bytes, Bytes> relayed =
        open(
            leader,
            call.getMethodDescriptor().toBuilder(Encoded.MARSHALLER, Encoded.MARSHALLER).build(),
            sent);
    RelayedStream<Q> stream = new RelayedStream<>(call, relayed, sent, calls);
    stream.start(headers(call, leader), router, leader);
    return stream;
  }

  private <Q, A> ClientCall<Q, A> open(
      Leader leader, MethodDescriptor<Q, A> method, RequestSentTracer sent) {
    return nodes
        .apply(leader.address())
        .newCall(method, CallOptions.DEFAULT.withStreamTracerFactory(sent));
  }

  private static Metadata headers(ServerCall<?, ?> call, Leader leader) {
    Metadata headers = CallOrigin.of(call).identity().headers();
    if (!leader.group().isDefault()) {
      headers.put(GROUP, leader.group().name());
    }
    return headers;
  }
}
