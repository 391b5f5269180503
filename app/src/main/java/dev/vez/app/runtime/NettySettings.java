package dev.vez.app.runtime;

/** System properties that Netty reads when it is first used. */
public final class NettySettings {

  private static final String PREFIX = "io.grpc.netty.shaded.io.netty.";

  private NettySettings() {}

  /**
   * Sets properties for production use, unless the user has set them. Must be called before Netty
   * is used.
   */
  public static void apply() {
    // Leak detection records a stack trace for one buffer in 128. It only helps authors of Netty
    // handlers.
    System.getProperties().putIfAbsent(PREFIX + "leakDetection.level", "disabled");
    // Netty's allocator events would load the flight recorder during the first call.
    System.getProperties().putIfAbsent(PREFIX + "jfr.enabled", "false");
  }
}
