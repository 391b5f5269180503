package dev.vez.adapters.grpc.connection;

import dev.vez.adapters.grpc.ManualTime;
import dev.vez.ports.limit.FairQuota;
import io.grpc.Attributes;

/** Memory of a client that nobody else uses, for calls without a server. */
public final class FreeMemory {

  private FreeMemory() {}

  /** Adds it to the attributes of a call. */
  public static Attributes addTo(Attributes call) {
    return addTo(call, new FairQuota<>("memory", "bytes", Long.MAX_VALUE, 1));
  }

  /** Likewise, with a limit for unsent deliveries. */
  public static Attributes addTo(Attributes call, FairQuota<String> transport) {
    FairQuota<String> requests = new FairQuota<>("memory", "bytes", Long.MAX_VALUE, 1);
    return call.toBuilder()
        .set(
            ClientMemory.KEY,
            new ClientMemory(
                new WireBudgets(WireLimits.DEFAULT, new ManualTime()), "test", requests, transport))
        .build();
  }
}
