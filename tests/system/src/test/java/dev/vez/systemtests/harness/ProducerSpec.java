package dev.vez.systemtests.harness;

/**
 * Options of a producer.
 *
 * @param queue target queue
 * @param keys number of tenants
 * @param window maximum number of open calls; 1 to wait for each response
 * @param sizes sizes of the payloads
 */
public record ProducerSpec(String queue, int keys, int window, Sizes sizes) {

  /** Sizes of payloads. */
  public enum Sizes {
    /** Small enough that all open calls fit into the HTTP/2 flow control window. */
    SMALL,

    /**
     * Some are large. They wait for the flow control window, and others overtake them in the
     * meantime.
     */
    MIXED
  }
}
