package dev.vez.adapters.grpc;

import dev.vez.domain.config.Settings;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import java.util.List;
import java.util.Map;

/** Creates deliveries. Delivery n has lease n and message ID n. */
public final class Deliveries {

  static final long LEASE_MILLIS = 30_000;

  private Deliveries() {}

  public static Delivery delivery(int number) {
    return delivery(number, Bytes.wrap(new byte[] {(byte) number}));
  }

  public static Delivery delivery(int number, Bytes body) {
    return delivery(number, body, LEASE_MILLIS);
  }

  public static Delivery delivery(int number, Bytes body, long leaseMillis) {
    return delivery(number, Map.of("content-type", "text/plain"), body, leaseMillis, Settings.NONE);
  }

  /** Creates a delivery without payload. */
  static Delivery delivery(int number, Map<String, String> headers) {
    return delivery(number, headers, Bytes.EMPTY, LEASE_MILLIS, Settings.NONE);
  }

  /** Creates a delivery from a queue with these settings. */
  static Delivery delivery(int number, Settings settings) {
    return delivery(number, Map.of(), Bytes.EMPTY, LEASE_MILLIS, settings);
  }

  private static Delivery delivery(
      int number, Map<String, String> headers, Bytes body, long leaseMillis, Settings settings) {
    return new Delivery(
        "orders",
        lease(number),
        "tenant-a",
        new MessageMetadata(
            id(number),
            new MessagePosition(number, 0),
            3,
            List.of("provider:slow", "region:eu"),
            2,
            1_700_000_000_123L,
            0,
            0),
        MessageContent.of(headers, body),
        1_700_000_001_456L,
        leaseMillis,
        false,
        false,
        /* maxAttempts= */ 0,
        settings,
        /* firstLeaseMillis= */ 0,
        /* uniqueKey= */ "",
        /* progress= */ Bytes.EMPTY,
        /* batch= */ null);
  }

  public static LeaseId lease(int number) {
    return new LeaseId(number, 0);
  }

  public static MessageId id(int number) {
    return new MessageId(0x0192_8e5b_0000_7000L, 0x8000_0000_0000_0000L + number);
  }
}
