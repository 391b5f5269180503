package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.Encoded;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.ports.result.Result;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Binds the methods of one service. Methods that are not bound answer UNIMPLEMENTED, as in the
 * generated base class.
 *
 * <p>Calls are handled below the generated stubs, for two reasons. A stream must send its headers
 * when it is attached, not with its first message. And a call ends on its deadline, a drain or its
 * response, whichever comes first.
 */
public final class MethodBindings {

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new LinkedHashMap<>();
  private final ServiceDescriptor service;
  private final CallRelay relay;
  private final OpenCallRegistry calls;

  /**
   * @param base the generated base class of the service
   * @param relay lets the leader of a cluster execute the calls
   */
  public MethodBindings(BindableService base, CallRelay relay, OpenCallRegistry calls) {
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

    /**
     * Starts the call.
     *
     * @param origin who makes the call, and over which connection
     */
    CompletionStage<Result<V>> call(Q request, CallOrigin origin);
  }

  /**
   * Binds a method with one request and one response.
   *
   * @param answer converts the result to the response
   */
  public <Q, V, A> MethodBindings unary(
      MethodDescriptor<Q, A> method, UseCase<Q, V> useCase, Function<V, A> answer) {
    return unary(method, relay, false, onlyRequest(useCase), answer);
  }

  /** Binds a unary method that also needs the encoded request. */
  public <Q, V, A> MethodBindings unaryEncoded(
      MethodDescriptor<Q, A> method, UseCase<Understood<Q>, V> useCase, Function<V, A> answer) {
    return unary(method, relay, false, useCase, answer);
  }

  /**
   * Binds a unary method whose calls may take long. They have no timeout, and the server does not
   * wait for them when it drains: the use case continues without its caller.
   */
  public <Q, V, A> MethodBindings unaryLong(
      MethodDescriptor<Q, A> method, UseCase<Q, V> useCase, Function<V, A> answer) {
    return unary(method, relay, true, onlyRequest(useCase), answer);
  }

  /** Binds a unary method that the called node executes itself. */
  public <Q, V, A> MethodBindings unaryHere(
      MethodDescriptor<Q, A> method, UseCase<Q, V> useCase, Function<V, A> answer) {
    return unary(method, CallRelay.NONE, false, onlyRequest(useCase), answer);
  }

  private static <Q, V> UseCase<Understood<Q>, V> onlyRequest(UseCase<Q, V> useCase) {
    return (arrived, origin) -> useCase.call(arrived.request(), origin);
  }

  private <Q, V, A> MethodBindings unary(
      MethodDescriptor<Q, A> method,
      CallRelay relayOfMethod,
      boolean isLong,
      UseCase<Understood<Q>, V> useCase,
      Function<V, A> answer) {
    UseCase<Understood<Q>, A> answering =
        (arrived, origin) -> useCase.call(arrived, origin).thenApply(result -> result.map(answer));
    return bind(
        method,
        call -> {
          UnaryCall<Q, A> created = new UnaryCall<>(call, answering, isLong, relayOfMethod, calls);
          calls.add(created);
          return created;
        });
  }

  /**
   * Binds a method with a stream of requests or responses. The listener requests all messages after
   * the first one itself.
   *
   * @param listener creates the listener of a call
   */
  public <Q, A, L extends ServerCall.Listener<ParsedRequest<Q>> & OpenCall> MethodBindings stream(
      MethodDescriptor<Q, A> method, Function<ServerCall<ParsedRequest<Q>, A>, L> listener) {
    return bind(method, call -> stream(call, listener));
  }

  private <Q, A, L extends ServerCall.Listener<ParsedRequest<Q>> & OpenCall>
      ServerCall.Listener<ParsedRequest<Q>> stream(
          ServerCall<ParsedRequest<Q>, A> call,
          Function<ServerCall<ParsedRequest<Q>, A>, L> listener) {
    return relay.stream(
        call,
        calls,
        () -> {
          L created = listener.apply(call);
          calls.add(created);
          return created;
        });
  }

  private <Q, A> MethodBindings bind(
      MethodDescriptor<Q, A> method,
      Function<ServerCall<ParsedRequest<Q>, A>, ServerCall.Listener<ParsedRequest<Q>>> start) {
    MethodDescriptor<ParsedRequest<Q>, A> parsing =
        method.toBuilder(
                ParsedRequest.Marshaller.of(method), Encoded.orElse(method.getResponseMarshaller()))
            .build();
    put(
        ServerMethodDefinition.create(
            parsing,
            (call, headers) -> {
              call.request(1);
              return start.apply(call);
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
