package dev.vez.client;

import io.grpc.ClientInterceptor;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Creates clients whose gRPC calls a test can observe. It needs access to this package. */
@NullMarked
public final class InterceptedClients {

  private InterceptedClients() {}

  /** Like {@link VezClient#of(List, ClientOptions)}, but all calls pass through the interceptor. */
  public static VezClient of(
      List<BrokerAddress> addresses, ClientOptions options, ClientInterceptor interceptor) {
    return new VezClient(
        VezClient.channel(addresses, options).intercept(interceptor).build(), options);
  }
}
