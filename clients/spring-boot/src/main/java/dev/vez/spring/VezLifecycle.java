package dev.vez.spring;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.vez.client.Consumer;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Declares the queues and starts the listeners. If the broker is unreachable or rejects the API
 * key, the application starts anyway, and a background thread retries. At shutdown, running jobs
 * finish before any bean is destroyed. If too many handlers hang, the application exits, so that
 * its supervisor restarts it.
 */
final class VezLifecycle implements SmartLifecycle {

  private static final Logger LOG = LoggerFactory.getLogger(VezLifecycle.class);
  private static final long RETRY_SECONDS = 2;

  /** Before the web server, whose requests need the queues. */
  private static final int PHASE = DEFAULT_PHASE - 4_096;

  /** Failures that, unlike an outage of the broker, last until the configuration changes. */
  private static final Set<VezException.Code> REJECTIONS =
      Set.of(
          VezException.Code.UNAUTHENTICATED,
          VezException.Code.PERMISSION_DENIED,
          VezException.Code.INVALID_ARGUMENT);

  /** Tests replace it. Spring's shutdown hook closes the context. */
  volatile Runnable exit = () -> System.exit(1);

  /** The same file that the client touches; empty for none. Tests replace it. */
  volatile String heartbeatFile = System.getenv().getOrDefault("VEZ_HEARTBEAT_FILE", "");

  private final VezClient client;
  private final VezProperties properties;
  private final ConfigurableListableBeanFactory beans;
  private final ObservationRegistry observations;
  private final Map<String, Settings> limits = new TreeMap<>();
  private final Map<String, Settings> queues = new TreeMap<>();

  /** The running listeners, by their queues. */
  private final Map<String, Consumer> consumers = new ConcurrentHashMap<>();

  /** Counts down when this lifecycle stops. Spring's tests may start it again. */
  private volatile CountDownLatch running = new CountDownLatch(0);

  /** Why the queues are not declared, or why a listener does not run. */
  private volatile @Nullable VezException failure;

  VezLifecycle(
      VezClient client,
      VezProperties properties,
      ConfigurableListableBeanFactory beans,
      ObservationRegistry observations) {
    this.client = client;
    this.properties = properties;
    this.beans = beans;
    this.observations = observations;
    properties.limits().forEach((name, limit) -> limits.put(name, limit.settings()));
    properties.queues().forEach((name, queue) -> queues.put(name, queue.settings()));
  }

  @Override
  public void start() {
    List<Subscription> subscriptions = Subscription.ofAll(Listener.findAll(beans), properties);
    CountDownLatch current = new CountDownLatch(1);
    running = current;
    attempt(subscriptions, current);
    VezException first = failure;
    if (first != null && first.code() == VezException.Code.INVALID_ARGUMENT) {
      throw new IllegalStateException(
          "The broker rejected the declaration of a queue or limit: " + first.getMessage());
    }
    ScheduleDeclarations schedules = startSchedules();
    Thread thread = new Thread(() -> supervise(subscriptions, schedules, current), "vez-listeners");
    // Keeps a worker without a web server alive.
    thread.setDaemon(subscriptions.isEmpty() || !properties.listenersEnabled());
    thread.start();
  }

  private ScheduleDeclarations startSchedules() {
    ScheduleDeclarations schedules =
        new ScheduleDeclarations(
            client,
            properties.listenersEnabled()
                ? beans.getBeansOfType(VezSchedules.class).values()
                : List.of());
    Optional<VezException> rejected = failure == null ? schedules.attempt() : Optional.empty();
    if (rejected.isPresent()) {
      stop();
      throw new IllegalStateException(
          "Cannot declare the VezSchedules: " + rejected.get().getMessage());
    }
    return schedules;
  }

  private void supervise(
      List<Subscription> subscriptions, ScheduleDeclarations schedules, CountDownLatch current) {
    try {
      while (!current.await(RETRY_SECONDS, TimeUnit.SECONDS)) {
        if (failure != null || consumers.values().stream().anyMatch(VezLifecycle::hasEnded)) {
          attempt(subscriptions, current);
        } else {
          var unused = schedules.attempt();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void attempt(List<Subscription> subscriptions, CountDownLatch current) {
    try {
      // A consumer ends if the broker rejects its API key, or if too many of its handlers hang.
      for (Consumer consumer : consumers.values()) {
        if (hasEnded(consumer)) {
          consumers.values().remove(consumer);
          await(consumer.ended());
        }
      }
      await(client.connect());
      declare(subscriptions);
      listen(properties.listenersEnabled() ? subscriptions : List.of(), current);
    } catch (VezException e) {
      if (e.reason().equals("HANDLERS_HUNG")) {
        LOG.error("Exiting, because only a restart ends the handlers that hang");
        exit.run();
        return;
      }
      VezException before = failure;
      failure = e;
      if (current.getCount() > 0 && (before == null || before.code() != e.code())) {
        LOG.error("Cannot connect to Vez, retrying: {}", e.getMessage());
      }
      if (consumers.isEmpty() && problem().isEmpty()) {
        touchHeartbeatFile();
      }
    }
  }

  /** The client touches it only once it consumes, but a probe must not depend on the broker. */
  private void touchHeartbeatFile() {
    try {
      if (!heartbeatFile.isEmpty()) {
        Path file = Files.write(Path.of(heartbeatFile), new byte[0], CREATE, APPEND);
        Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write VEZ_HEARTBEAT_FILE: " + e, e);
    }
  }

  private static boolean hasEnded(Consumer consumer) {
    return consumer.ended().toCompletableFuture().isCompletedExceptionally();
  }

  private static void await(CompletionStage<Void> stage) {
    try {
      stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof VezException known ? known : VezException.of(e);
    }
  }

  private void declare(List<Subscription> subscriptions) {
    limits.forEach(client::declareLimit);
    queues.forEach(client::declareQueue);
    for (Subscription each : subscriptions) {
      try {
        client.declareQueue(each.queue());
      } catch (VezException e) {
        // The key of a worker need not create queues.
        if (e.code() != VezException.Code.PERMISSION_DENIED) {
          throw e;
        }
      }
    }
  }

  private synchronized void listen(List<Subscription> subscriptions, CountDownLatch current) {
    if (current.getCount() == 0) {
      return;
    }
    for (Subscription each : subscriptions) {
      consumers.computeIfAbsent(
          each.queue(), queue -> client.consume(queue, each.options(), each.handler(observations)));
    }
    failure = null;
  }

  /** Returns why a restart may help the application. An outage of the broker is no such reason. */
  Optional<String> problem() {
    try {
      client.health();
    } catch (VezException e) {
      return Optional.ofNullable(e.getMessage());
    }
    return Optional.ofNullable(failure)
        .filter(each -> REJECTIONS.contains(each.code()))
        .map(VezException::getMessage);
  }

  @Override
  public synchronized void stop() {
    running.countDown();
    // In parallel, so that their timeouts do not add up.
    CompletableFuture.allOf(
            consumers.values().stream()
                .map(
                    each ->
                        CompletableFuture.runAsync(each::close, task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
    consumers.clear();
  }

  @Override
  public boolean isRunning() {
    return running.getCount() > 0;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
