package dev.vez.client.internal;

import java.util.concurrent.ThreadFactory;

/** Creates the client's threads, which do not keep the JVM alive. */
public final class Threads {

  /** A consumer with more slots gets virtual threads. */
  private static final int PLATFORM_THREADS_MAX = 1_000;

  private Threads() {}

  /** Returns a daemon thread that has not started. */
  public static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Like {@link #daemon}, but it inherits no thread-local values, which may belong to a job. */
  public static Thread isolated(Runnable task, String name) {
    Thread thread = new Thread(null, task, name, 0, false);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Returns a factory of {@linkplain #isolated isolated} threads for a consumer's handlers.
   *
   * <p>Virtual threads are not preempted, so one endless loop for each core would stop all other
   * jobs. They are used only if there would be too many platform threads, and only from Java 24, in
   * which synchronized blocks no longer pin their carriers.
   */
  public static ThreadFactory forHandlers(int concurrency) {
    if (concurrency <= PLATFORM_THREADS_MAX || Runtime.version().feature() < 24) {
      return task -> isolated(task, "vez-handler");
    }
    try { // The client is compiled for Java 17.
      Class<?> type = Class.forName("java.lang.Thread$Builder");
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      type.getMethod("inheritInheritableThreadLocals", boolean.class).invoke(builder, false);
      return (ThreadFactory) type.getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Cannot create virtual threads", e);
    }
  }
}
