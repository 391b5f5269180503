package dev.vez.client.internal.worker;

import dev.vez.client.internal.Environment;
import dev.vez.client.internal.Threads;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.CallException;
import dev.vez.protos.vez.v1.WorkerInfo;
import io.grpc.ManagedChannel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** The subscriptions of a client, and the threads that they share. Thread-safe. */
public final class Worker {

  private static final String VERSION = "vez-java/1.0.0-rc.1";

  private final ManagedChannel channel;
  private final String name;
  private final ExecutorService handlers = newHandlers();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> Threads.daemon(task, "vez-timer"));

  /** The subscriptions that have not ended yet. */
  private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

  /** Completes with {@link #shutdown}, or with the first failure of a subscription. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile boolean hasConsumed;

  /**
   * @param name how operators see this worker; empty for {@code host:pid}
   */
  public Worker(ManagedChannel channel, String name) {
    this.channel = channel;
    this.name = name;
  }

  /**
   * Virtual threads are cheap to wake. Before Java 24, synchronized blocks can pin their carriers.
   */
  private static ExecutorService newHandlers() {
    if (Runtime.version().feature() < 24) {
      return Executors.newCachedThreadPool(task -> Threads.daemon(task, "vez-handler"));
    }
    try { // The client is compiled for Java 17.
      return (ExecutorService)
          Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Cannot create virtual threads", e);
    }
  }

  /** Starts a subscription. */
  public Subscriber subscribe(String queue, SubscriberOptions options, JobRunner runner) {
    hasConsumed = true;
    WorkerInfo info =
        WorkerInfo.newBuilder()
            .setName(name.isEmpty() ? host() + ":" + ProcessHandle.current().pid() : name)
            .setConcurrency(options.concurrency())
            .setClient(VERSION)
            .build();
    Subscriber subscriber = new Subscriber(channel, queue, info, options, runner, handlers, timer);
    subscribers.add(subscriber);
    var unused =
        subscriber
            .ended()
            .whenComplete(
                (end, failure) -> {
                  if (failure != null) {
                    ended.completeExceptionally(failure);
                  }
                  subscribers.remove(subscriber);
                });
    subscriber.start();
    return subscriber;
  }

  private static String host() {
    try { // The variable saves a DNS query.
      String host = Environment.variable("HOSTNAME", "");
      return host.isEmpty() ? InetAddress.getLocalHost().getHostName() : host;
    } catch (UnknownHostException e) {
      return "localhost";
    }
  }

  /**
   * Waits until all subscriptions have ended, or the thread is interrupted.
   *
   * @throws CallException as soon as the broker rejects a subscription
   */
  public void await() {
    if (!hasConsumed) {
      Warnings.log("run() was called before consume(), so this worker has no queue to consume yet");
    }
    try {
      do {
        CompletableFuture<?>[] all =
            subscribers.stream().map(Subscriber::ended).toArray(CompletableFuture<?>[]::new);
        Object unused = CompletableFuture.anyOf(ended, CompletableFuture.allOf(all)).get();
      } while (!subscribers.isEmpty() && !ended.isDone());
    } catch (ExecutionException e) {
      throw e.getCause() instanceof CallException known ? known : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether the current thread runs a handler. */
  public boolean isInHandler() {
    return subscribers.stream().anyMatch(Subscriber::isInHandler);
  }

  /** Closes the subscriptions in parallel, so that their shutdown timeouts do not add up. */
  public void closeSubscribers() {
    Executor threads = task -> Threads.daemon(task, "vez-close").start();
    CompletableFuture.allOf(
            subscribers.stream()
                .map(each -> CompletableFuture.runAsync(each::close, threads))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  /** Ends the threads, after {@link #closeSubscribers}. */
  public void shutdown() {
    handlers.shutdown();
    timer.shutdownNow();
    ended.complete(null);
  }
}
