package dev.vez.ports.delivery;

/**
 * Identifies a consumer's program to operators.
 *
 * @param address network address, such as {@code 10.0.0.7:51234}
 * @param apiKey name of its API key; empty without authentication
 * @param software the client library, as in an HTTP header {@code user-agent}
 * @param name its self-reported name; empty for none
 * @param concurrency how many jobs it runs at once; 0 if unknown
 * @param abandonedHandlers how many of its handlers have ignored their stop signal, and still run
 */
public record ConsumerIdentity(
    String address,
    String apiKey,
    String software,
    String name,
    int concurrency,
    int abandonedHandlers) {

  /** Nothing is known. */
  public static final ConsumerIdentity UNKNOWN = new ConsumerIdentity("", "", "", "", 0);

  /** Creates the identity of a consumer without abandoned handlers. */
  public ConsumerIdentity(
      String address, String apiKey, String software, String name, int concurrency) {
    this(address, apiKey, software, name, concurrency, 0);
  }

  /** Returns a copy with another number of abandoned handlers. */
  public ConsumerIdentity withAbandonedHandlers(int count) {
    return new ConsumerIdentity(address, apiKey, software, name, concurrency, count);
  }
}
