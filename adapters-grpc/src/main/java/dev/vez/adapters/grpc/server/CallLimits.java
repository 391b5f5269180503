package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.connection.SettingChecks;

/**
 * Limits for calls: size, number per connection, and time.
 *
 * @param maxMessageBytes maximum size of a request after decompression, 64 KiB to 64 MiB; larger
 *     ones are rejected with RESOURCE_EXHAUSTED
 * @param maxCallsPerConnection maximum number of open calls per connection, consume streams
 *     included, 1 to 1,000,000; further calls wait in the client
 * @param timeoutMillis default deadline of calls for which the client sets none, 1 to 3,600,000
 *     milliseconds; does not apply to consume streams once they are attached
 */
public record CallLimits(int maxMessageBytes, int maxCallsPerConnection, long timeoutMillis) {

  /** 4 MiB, 1,024 calls, 30 seconds. */
  public static final CallLimits DEFAULT = new CallLimits(4 * 1024 * 1024, 1_024, 30_000);

  /**
   * Space for what a delivery adds to a message: ID, tenant, shared limits and timestamps. With the
   * engine's default limits (17 names of 1 KiB) it is about 18 KiB.
   */
  private static final int DELIVERY_ROOM_BYTES = 32 * 1024;

  public CallLimits {
    SettingChecks.inRange("maxMessageBytes", maxMessageBytes, 64 * 1024, 64 * 1024 * 1024);
    SettingChecks.inRange("maxCallsPerConnection", maxCallsPerConnection, 1, 1_000_000);
    SettingChecks.inRange("timeoutMillis", timeoutMillis, 1, 3_600_000);
  }

  /**
   * Maximum size of a published message: {@code maxMessageBytes} minus the delivery overhead.
   * Clients limit the message size too, by default to the same value. A larger message could never
   * be received, and would be redelivered forever.
   */
  public static int maxPublishBytes(int maxMessageBytes) {
    return maxMessageBytes - DELIVERY_ROOM_BYTES;
  }
}
