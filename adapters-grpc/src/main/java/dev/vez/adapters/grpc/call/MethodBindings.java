package dev.vez.adapters.grpc.call;

import com.google.protobuf.Message;
import dev.vez.adapters.grpc.codec.Encoded;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.Route;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Binds the methods of one service. Methods that are not bound answer UNIMPLEMENTED, as in the
 * generated base class. A method cannot be bound without saying which Raft group executes it (see
 * {@link Routes}).
 *
 * <p>Calls are handled below the generated stubs, for two reasons. A stream must send its headers
 * when it is attached, not with its first message. And a call ends on its deadline, a drain or its
 * response, whichever comes first.
 */
public final class MethodBindings {

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new LinkedHashMap<>();
  private final ServiceDescriptor service;
  private final UseCases useCases;
  private final CallRelay relay;
  private final OpenCallRegistry calls;

  /**
   * @param base the generated base class of the service
   * @param relay lets the leader of a cluster execute the calls
   */
  public MethodBindings(
      BindableService base, UseCases useCases, CallRelay relay, OpenCallRegistry calls) {
    this.useCases = useCases;
    this.relay = relay;
    ServerServiceDefinition unbound = base.bindService();
    this.service = unbound.getServiceDescriptor();
    this.calls = calls;
    unbound.getMethods().forEach(this::put);
  }

  /**
   * Executes a call. Must not block.
   *
   * @param <Q> type of the request
   * @param <V> type of the result
   */
  @FunctionalInterface
  public interface UseCase<Q, V> {

    /** Starts the call. */
    CompletionStage<Result<V>> call(Q request, CallScope scope);
  }

  /**
   * Binds a method with one request and one response.
   *
   * @param answer converts the result to the response
   */
  public <Q, V, A> MethodBindings unary(
      MethodDescriptor<Q, A> method,
      Function<Q, Route> route,
      UseCase<Q, V> useCase,
      Function<V, A> answer) {
    return unary(method, route, relay, false, onlyRequest(useCase), answer);
  }

  /** Binds a unary method that also needs the encoded request. */
  public <Q, V, A> MethodBindings unaryEncoded(
      MethodDescriptor<Q, A> method,
      Function<Q, Route> route,
      UseCase<Understood<Q>, V> useCase,
      Function<V, A> answer) {
    return unary(method, route, relay, false, useCase, answer);
  }

  /**
   * Binds a unary method whose calls may take long. They have no timeout, and the server does not
   * wait for them when it drains: the use case continues without its caller.
   */
  public <Q, V, A> MethodBindings unaryLong(
      MethodDescriptor<Q, A> method,
      Function<Q, Route> route,
      UseCase<Q, V> useCase,
      Function<V, A> answer) {
    return unary(method, route, relay, true, onlyRequest(useCase), answer);
  }

  /** Binds a unary method that the called node executes itself. */
  public <Q, V, A> MethodBindings unaryHere(
      MethodDescriptor<Q, A> method, UseCase<Q, V> useCase, Function<V, A> answer) {
    return unary(method, Routes.toDefault(), CallRelay.NONE, false, onlyRequest(useCase), answer);
  }

  private static <Q, V> UseCase<Understood<Q>, V> onlyRequest(UseCase<Q, V> useCase) {
    return (arrived, scope) -> useCase.call(arrived.request(), scope);
  }

  private <Q, V, A> MethodBindings unary(
      MethodDescriptor<Q, A> method,
      Function<Q, Route> route,
      CallRelay relayOfMethod,
      boolean isLong,
      UseCase<Understood<Q>, V> useCase,
      Function<V, A> answer) {
    return bind(
        method,
        (call, _) -> {
          var here = local(call, useCase, (V value, GroupId _) -> answer.apply(value));
          return registered(
              new UnaryCall<>(
                  call,
                  arrived ->
                      relayOfMethod.call(
                          call,
                          route.apply(arrived.request()),
                          arrived.encoded(),
                          group -> here.apply(arrived, group)),
                  isLong,
                  calls));
        });
  }

  /**
   * Binds a unary method that concerns all groups.
   *
   * @param useCase returns one group's part
   * @param answer converts that part to a response
   */
  public <Q extends Message, V, A> MethodBindings list(
      MethodDescriptor<Q, A> method,
      GroupQuery.Plan<Q, A> plan,
      UseCase<Q, V> useCase,
      BiFunction<V, GroupId, A> answer) {
    return list(method, plan, /* isLong= */ false, useCase, answer);
  }

  /** As {@link #list}, for calls that may take long; see {@link #unaryLong}. */
  public <Q extends Message, A> MethodBindings listLong(
      MethodDescriptor<Q, A> method, GroupQuery.Plan<Q, A> plan, UseCase<Q, A> useCase) {
    return list(method, plan, /* isLong= */ true, useCase, (response, _) -> response);
  }

  private <Q extends Message, V, A> MethodBindings list(
      MethodDescriptor<Q, A> method,
      GroupQuery.Plan<Q, A> plan,
      boolean isLong,
      UseCase<Q, V> useCase,
      BiFunction<V, GroupId, A> answer) {
    return bind(
        method,
        (call, headers) -> {
          var here = local(call, useCase, answer);
          BiFunction<Route, Q, CompletionStage<Result<Reply<A>>>> atLeader =
              (route, request) ->
                  relay.call(
                      call,
                      route,
                      Bytes.wrap(request.toByteArray()),
                      group -> here.apply(request, group));
          return registered(
              new UnaryCall<>(
                  call,
                  arrived -> relay.list(call, headers, arrived.request(), plan, atLeader),
                  isLong,
                  calls));
        });
  }

  /**
   * Returns what executes a call on this node, in the current gRPC context even if it has waited
   * for a leader.
   */
  private <Q, V, A> BiFunction<Q, GroupId, CompletionStage<Result<Reply<A>>>> local(
      ServerCall<?, A> call, UseCase<Q, V> useCase, BiFunction<V, GroupId, A> answer) {
    Context context = Context.current();
    return (request, group) -> {
      CallScope scope = scope(call, group);
      if (scope == null) {
        return Result.completed(new Rejection.LeaderUnknown());
      }
      Context before = context.attach();
      try {
        return useCase
            .call(request, scope)
            .thenApply(
                result -> result.map(value -> new Reply.Response<>(answer.apply(value, group))));
      } finally {
        context.detach(before);
      }
    };
  }

  /** Returns null if this node has deleted its replica since the call was routed. */
  private @Nullable CallScope scope(ServerCall<?, ?> call, GroupId group) {
    return useCases.of(group).map(it -> new CallScope(CallOrigin.of(call), group, it)).orElse(null);
  }

  /**
   * Binds a method with a stream of requests or responses. The listener requests all messages after
   * the first one itself.
   *
   * @param route chooses the group from the first request
   * @param listener creates the listener of a call
   */
  public <Q, A, L extends ServerCall.Listener<ParsedRequest<Q>> & OpenCall> MethodBindings stream(
      MethodDescriptor<Q, A> method,
      Function<Q, Route> route,
      BiFunction<ServerCall<ParsedRequest<Q>, A>, CallScope, L> listener) {
    return stream(method, (request, _) -> route.apply(request), listener, _ -> {});
  }

  /**
   * Binds such a method with a route that depends on the caller, and an action that runs before
   * each call is routed.
   */
  public <Q, A, L extends ServerCall.Listener<ParsedRequest<Q>> & OpenCall> MethodBindings stream(
      MethodDescriptor<Q, A> method,
      BiFunction<Q, Caller, Route> route,
      BiFunction<ServerCall<ParsedRequest<Q>, A>, CallScope, L> listener,
      Consumer<ServerCall<?, ?>> onStart) {
    return bind(
        method,
        (call, _) -> {
          onStart.accept(call);
          return relay.stream(
              call,
              request -> route.apply(request, CallOrigin.of(call).caller()),
              calls,
              group -> {
                CallScope scope = scope(call, group);
                return scope == null
                    ? CallRelay.reject(call, new Rejection.LeaderUnknown())
                    : registered(listener.apply(call, scope));
              });
        });
  }

  private <C extends OpenCall> C registered(C call) {
    calls.add(call);
    return call;
  }

  private <Q, A> MethodBindings bind(
      MethodDescriptor<Q, A> method, ServerCallHandler<ParsedRequest<Q>, A> start) {
    MethodDescriptor<ParsedRequest<Q>, A> parsing =
        method.toBuilder(
                ParsedRequest.Marshaller.of(method), Encoded.orElse(method.getResponseMarshaller()))
            .build();
    put(
        ServerMethodDefinition.create(
            parsing,
            (call, headers) -> {
              call.request(1);
              return start.startCall(call, headers);
            }));
    return this;
  }

  public ServerServiceDefinition build() {
    return service(service, methods.values());
  }

  /** Returns a service with the same name and schema, and with these methods. */
  static ServerServiceDefinition service(
      ServiceDescriptor service, Collection<ServerMethodDefinition<?, ?>> methods) {
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(service.getName())
            .setSchemaDescriptor(service.getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder bound = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(bound::addMethod);
    return bound.build();
  }

  private void put(ServerMethodDefinition<?, ?> method) {
    methods.put(method.getMethodDescriptor().getFullMethodName(), method);
  }
}
