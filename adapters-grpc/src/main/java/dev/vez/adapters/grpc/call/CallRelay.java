package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.Encoded;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.CallRouter;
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
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Relays client calls to the cluster's leader: the same method with the same bytes. The leader
 * treats them like calls from its own clients. It executes or rejects a relayed call, and never
 * relays it again.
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

  private final CallRouter router;
  private final Function<String, Channel> nodes;

  /**
   * @param nodes returns the connection to the node at an address
   */
  public CallRelay(CallRouter router, Function<String, Channel> nodes) {
    this.router = router;
    this.nodes = nodes;
  }

  /**
   * Executes a unary call at the leader.
   *
   * @param request the encoded request
   * @param here executes the call on this node
   */
  <A> CompletionStage<Result<Reply<A>>> call(
      ServerCall<?, A> call, Bytes request, Supplier<CompletionStage<Result<Reply<A>>>> here) {
    return CallOrigin.of(call).isRelayed()
        ? router.callHere(Route.DEFAULT, _ -> here.get())
        : router.call(Route.DEFAULT, _ -> here.get(), leader -> send(leader, call, request));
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
        headers(call));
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
   * Starts a stream at the leader.
   *
   * @param here starts the stream on this node
   */
  <Q, A, L extends ServerCall.Listener<ParsedRequest<Q>> & OpenCall>
      ServerCall.Listener<ParsedRequest<Q>> stream(
          ServerCall<ParsedRequest<Q>, A> call, OpenCallRegistry calls, Supplier<L> here) {
    if (CallOrigin.of(call).isRelayed()) {
      return here.get();
    }
    CompletableFuture<Result<Optional<Leader>>> found =
        router
            .find(Route.DEFAULT)
            .thenApply(it -> it.map(CallRouter.Destination::leader))
            .toCompletableFuture();
    return found.isDone()
        ? start(found.join(), call, calls, here)
        : DelayedListener.after(found, result -> start(result, call, calls, here));
  }

  private <Q, A, L extends ServerCall.Listener<ParsedRequest<Q>> & OpenCall>
      ServerCall.Listener<ParsedRequest<Q>> start(
          Result<Optional<Leader>> found,
          ServerCall<ParsedRequest<Q>, A> call,
          OpenCallRegistry calls,
          Supplier<L> here) {
    return switch (found) {
      case Result.Accepted<Optional<Leader>>(var leader) when leader.isEmpty() -> here.get();
      case Result.Accepted<Optional<Leader>>(var leader) -> relay(leader.get(), call, calls);
      case Result.Rejected<Optional<Leader>>(var reason) -> {
        RejectionStatus.of(reason).close(call);
        yield new ServerCall.Listener<>() {};
      }
    };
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
    stream.start(headers(call), router, leader);
    return stream;
  }

  private <Q, A> ClientCall<Q, A> open(
      Leader leader, MethodDescriptor<Q, A> method, RequestSentTracer sent) {
    return nodes
        .apply(leader.address())
        .newCall(method, CallOptions.DEFAULT.withStreamTracerFactory(sent));
  }

  private Metadata headers(ServerCall<?, ?> call) {
    return CallOrigin.of(call).identity().headers();
  }
}
