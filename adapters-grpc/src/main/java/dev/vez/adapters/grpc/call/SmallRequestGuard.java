package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.ParsedRequest;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.io.InputStream;

/**
 * Protects a built-in gRPC service that needs no API key, such as the health service. A malformed
 * or oversized request is read as an empty one, because gRPC would log an exception for every parse
 * failure.
 */
public final class SmallRequestGuard {

  /** Maximum size of a valid request. It contains at most a service or file name. */
  private static final int BYTES_MAX = 1_024;

  private SmallRequestGuard() {}

  public static ServerServiceDefinition of(ServerServiceDefinition service) {
    return MethodBindings.service(
        service.getServiceDescriptor(),
        service.getMethods().stream()
            .<ServerMethodDefinition<?, ?>>map(SmallRequestGuard::of)
            .toList());
  }

  private static <Q, A> ServerMethodDefinition<Q, A> of(ServerMethodDefinition<Q, A> method) {
    MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
    return ServerMethodDefinition.create(
        descriptor.toBuilder(
                new Marshaller<>(
                    descriptor.getRequestMarshaller(), ParsedRequest.Marshaller.of(descriptor)),
                descriptor.getResponseMarshaller())
            .build(),
        method.getServerCallHandler());
  }

  private record Marshaller<Q>(
      MethodDescriptor.Marshaller<Q> generated, ParsedRequest.Marshaller<Q> parsing)
      implements MethodDescriptor.Marshaller<Q> {

    @Override
    public InputStream stream(Q value) {
      return generated.stream(value);
    }

    @Override
    public Q parse(InputStream stream) {
      return parsing.parse(stream) instanceof ParsedRequest.Understood<Q> small
              && small.encoded().size() <= BYTES_MAX
          ? small.request()
          : generated.parse(InputStream.nullInputStream());
    }
  }
}
