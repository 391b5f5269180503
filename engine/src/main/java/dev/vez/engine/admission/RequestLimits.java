package dev.vez.engine.admission;

import static dev.vez.domain.config.OptionChecks.requirePositive;

import java.util.function.LongUnaryOperator;

/**
 * Limits of requests, checked before anything is proposed. Text is measured in bytes of UTF-8.
 *
 * @param messageBytesMax headers and payload of a message, as encoded by protobuf
 * @param headersMax number of headers of a message
 * @param headerNameBytesMax name of a header
 * @param nameBytesMax a tenant or a shared limit
 * @param sharedLimitsMax number of shared limits of a message
 * @param scriptBytesMax a script
 * @param queueBytesMax heap for all queues and their scripts
 * @param tenantBytesMax heap for the tenants
 */
public record RequestLimits(
    int messageBytesMax,
    int headersMax,
    int headerNameBytesMax,
    int nameBytesMax,
    int sharedLimitsMax,
    int scriptBytesMax,
    long queueBytesMax,
    long tenantBytesMax) {

  /** The message limit leaves 32 KiB of a 4 MiB request for the delivery overhead. */
  public static final RequestLimits DEFAULT =
      of(
          /* messageBytesMax= */ (4 << 20) - (32 << 10),
          /* scriptBytesMax= */ 64 << 10,
          /* queueBytesMax= */ 512 << 20,
          /* tenantBytesMax= */ 512 << 20);

  public RequestLimits {
    requirePositive("messageBytesMax", messageBytesMax);
    requirePositive("headersMax", headersMax);
    requirePositive("headerNameBytesMax", headerNameBytesMax);
    requirePositive("nameBytesMax", nameBytesMax);
    requirePositive("sharedLimitsMax", sharedLimitsMax);
    requirePositive("scriptBytesMax", scriptBytesMax);
    requirePositive("queueBytesMax", queueBytesMax);
    requirePositive("tenantBytesMax", tenantBytesMax);
  }

  /** Returns the limits for the values that depend on the configuration and the heap. */
  public static RequestLimits of(
      int messageBytesMax, int scriptBytesMax, long queueBytesMax, long tenantBytesMax) {
    return new RequestLimits(
        messageBytesMax,
        /* headersMax= */ 128,
        /* headerNameBytesMax= */ 256,
        /* nameBytesMax= */ 1_024,
        /* sharedLimitsMax= */ 16,
        scriptBytesMax,
        queueBytesMax,
        tenantBytesMax);
  }

  /** Returns a copy with a share of the memory. */
  public RequestLimits divided(LongUnaryOperator share) {
    return new RequestLimits(
        messageBytesMax,
        headersMax,
        headerNameBytesMax,
        nameBytesMax,
        sharedLimitsMax,
        scriptBytesMax,
        share.applyAsLong(queueBytesMax),
        share.applyAsLong(tenantBytesMax));
  }
}
