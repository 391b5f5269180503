package dev.vez.cli;

import java.io.IOException;

/**
 * Main class of the nodes of the cluster demo, and of brokers in tests. Runs Vez, and halts the
 * process when its parent process ends for any reason: standard input is a pipe that only the
 * parent holds open.
 */
public final class DemoNode {

  private DemoNode() {}

  public static void main(String[] args) {
    Thread.ofPlatform().name("leash").daemon().start(DemoNode::haltWithParent);
    VezCommand.main(args);
  }

  private static void haltWithParent() {
    try {
      while (System.in.read() >= 0) {
        // The parent never writes.
      }
    } catch (IOException brokenPipe) {
      // Same as the end of the stream.
    }
    Runtime.getRuntime().halt(137);
  }
}
