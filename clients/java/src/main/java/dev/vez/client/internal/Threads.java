package dev.vez.client.internal;

/** Creates the client's threads, which do not keep the JVM alive. */
public final class Threads {

  private Threads() {}

  /** Returns a daemon thread that has not started. */
  public static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
