package dev.vez.client.internal.worker;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.vez.client.internal.Environment;
import dev.vez.client.internal.Threads;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.CallException;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.WorkerInfo;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The subscriptions of a client, and the threads that they share. Thread-safe. */
public final class Worker {

  private static final String VERSION = "vez-java/1.0.0-rc.1";

  /** The workers of this process that have consumed, and are not shut down. */
  private static final Set<Worker> ALL = ConcurrentHashMap.newKeySet();

  private final ManagedChannel channel;
  private final String name;
  private final Supplier<Now> clock;
  private final String heartbeatFile;
  private final ScheduledExecutorService timer = newTimer("vez-timer");

  /** Not the timer, because a file system may block. */
  private final ScheduledExecutorService heartbeat = newTimer("vez-heartbeat");

  /** Why subscriptions have ended by themselves. Consuming a queue again clears a rejection. */
  private final Map<String, CallException> failures = new ConcurrentHashMap<>();

  /** The subscriptions that have not ended yet. */
  private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

  /** Completes with {@link #shutdown}, or with the first failure of a subscription. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile boolean hasConsumed;

  /**
   * @param name how operators see this worker; empty for {@code host:pid}
   * @param heartbeatFile the file to touch while the process is healthy; empty for none
   */
  public Worker(ManagedChannel channel, String name, Supplier<Now> clock, String heartbeatFile) {
    this.channel = channel;
    this.name = name;
    this.clock = clock;
    this.heartbeatFile = heartbeatFile;
  }

  private static ScheduledExecutorService newTimer(String name) {
    var timer =
        new ScheduledThreadPoolExecutor(
            1, task -> Threads.isolated(task, name), new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  /**
   * Starts a subscription.
   *
   * @throws UncheckedIOException if the heartbeat file cannot be written
   */
  public Subscriber subscribe(String queue, SubscriberOptions options, JobRunner runner) {
    touchHeartbeatFile();
    if (ALL.add(this) && !heartbeatFile.isEmpty()) {
      var unused = heartbeat.scheduleWithFixedDelay(this::beat, 1, 1, TimeUnit.SECONDS);
    }
    hasConsumed = true;
    WorkerInfo info =
        WorkerInfo.newBuilder()
            .setName(name.isEmpty() ? host() + ":" + ProcessHandle.current().pid() : name)
            .setConcurrency(options.concurrency())
            .setClient(VERSION)
            .build();
    SubscribeOpen open = SubscribeOpen.newBuilder().setQueue(queue).setWorker(info).build();
    Subscriber subscriber = new Subscriber(channel, open, options, runner, timer, clock);
    failures.computeIfPresent(
        queue, (any, old) -> old.reason().equals("HANDLERS_HUNG") ? old : null);
    subscribers.add(subscriber);
    var unused =
        subscriber
            .ended()
            .whenComplete(
                (end, failure) -> {
                  if (failure != null) {
                    failures.put(queue, (CallException) Objects.requireNonNull(failure.getCause()));
                    ended.completeExceptionally(failure);
                  }
                  subscribers.remove(subscriber);
                });
    subscriber.start();
    return subscriber;
  }

  /** Returns why the process should be restarted; empty if all subscriptions are healthy. */
  public Optional<CallException> problem() {
    return subscribers.stream()
        .map(Subscriber::problem)
        .filter(Objects::nonNull)
        .findFirst()
        .or(() -> failures.values().stream().findFirst());
  }

  private void beat() {
    if (!subscribers.isEmpty() && ALL.stream().allMatch(each -> each.problem().isEmpty())) {
      try {
        touchHeartbeatFile();
      } catch (UncheckedIOException e) {
        // The probe will fail. The next beat tries again.
      }
    }
  }

  private void touchHeartbeatFile() {
    if (heartbeatFile.isEmpty()) {
      return;
    }
    try {
      Path file = Files.write(Path.of(heartbeatFile), new byte[0], CREATE, APPEND);
      Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write VEZ_HEARTBEAT_FILE: " + e, e);
    }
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
   * @throws CallException as soon as a subscription has ended by itself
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

  /** Whether the current thread runs a handler or a hook. */
  public boolean isInHandler() {
    return subscribers.stream().anyMatch(Subscriber::isInHandler);
  }

  /** Closes the subscriptions in parallel, so that their shutdown timeouts do not add up. */
  public void closeSubscribers() {
    List<Subscriber> all = List.copyOf(subscribers);
    all.forEach(Subscriber::shutdown);
    all.forEach(Subscriber::join);
  }

  /** Ends the threads, after {@link #closeSubscribers}. */
  public void shutdown() {
    closeSubscribers(); // Those that have started meanwhile need the timer to end.
    ALL.remove(this);
    heartbeat.shutdownNow();
    timer.shutdownNow();
    ended.complete(null);
  }
}
