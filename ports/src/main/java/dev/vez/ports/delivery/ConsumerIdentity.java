package dev.vez.ports.delivery;

/**
 * Identifies a consumer's program to operators.
 *
 * @param address network address, such as {@code 10.0.0.7:51234}
 * @param apiKey name of its API key; empty without authentication
 * @param software the client library, as in an HTTP header {@code user-agent}
 * @param name its self-reported name; empty for none
 * @param concurrency how many jobs it runs at once; 0 if unknown
 */
public record ConsumerIdentity(
    String address, String apiKey, String software, String name, int concurrency) {

  /** Nothing is known. */
  public static final ConsumerIdentity UNKNOWN = new ConsumerIdentity("", "", "", "", 0);
}
