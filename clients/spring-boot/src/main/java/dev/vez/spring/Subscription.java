package dev.vez.spring;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import dev.vez.client.Permanent;
import dev.vez.client.Verdict;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/** The listeners of one queue, and the job types that they handle. */
record Subscription(String queue, ConsumeOptions options, JobHandler route, List<String> types) {

  private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);

  /**
   * Groups listeners by their queues.
   *
   * @throws IllegalStateException if two listeners would get the same jobs
   */
  static List<Subscription> ofAll(List<Listener> listeners, VezProperties properties) {
    Map<String, List<Listener>> byQueue =
        listeners.stream().collect(Collectors.groupingBy(Listener::queue));
    for (String queue : properties.listeners().keySet()) {
      if (!byQueue.containsKey(queue)) { // Not an error, because a profile may disable the bean.
        LOG.warn("vez.listeners.{} has no effect because this queue has no @VezListener", queue);
      }
    }
    return byQueue.entrySet().stream()
        .map(each -> of(each.getKey(), each.getValue(), properties))
        .toList();
  }

  private static Subscription of(String queue, List<Listener> listeners, VezProperties properties) {
    var options = properties.listeners().getOrDefault(queue, VezProperties.Listeners.DEFAULT);
    try {
      return new Subscription(
          queue,
          ConsumeOptions.DEFAULT
              .withConcurrency(options.concurrency())
              .withShutdownTimeout(properties.shutdownTimeout()),
          JobHandler.route(listeners.stream().map(Listener::handler).toArray(JobHandler[]::new)),
          listeners.stream().map(Listener::type).toList());
    } catch (IllegalArgumentException e) {
      List<String> methods =
          listeners.stream().map(each -> ClassUtils.getQualifiedMethodName(each.method())).toList();
      throw new IllegalStateException(
          "Invalid listeners %s of queue %s: %s".formatted(methods, queue, e.getMessage()));
    }
  }

  /**
   * Returns the handler, which records each attempt as the observation {@code vez.job}, within the
   * client's span. A verdict that postpones or retries the job is not an error.
   */
  JobHandler handler(ObservationRegistry observations) {
    return job -> {
      Observation observation =
          Observation.createNotStarted("vez.job", observations)
              .contextualName("vez.job " + typeTag(job))
              .lowCardinalityKeyValue("queue", queue)
              .lowCardinalityKeyValue("type", typeTag(job))
              .highCardinalityKeyValue("tenant", job.tenant())
              .highCardinalityKeyValue("message.id", job.id())
              .start();
      Observation.Scope scope = observation.openScope();
      try {
        route.handle(job);
      } catch (Throwable thrown) {
        if (thrown instanceof Permanent || !(thrown instanceof Verdict)) {
          observation.error(thrown);
        }
        throw thrown;
      } finally {
        scope.close();
        observation.stop();
      }
    };
  }

  /** Producers must not be able to create any number of time series. */
  private String typeTag(Job job) {
    if (job.type().isEmpty()) {
      return "none";
    }
    return types.contains(job.type()) ? job.type() : "unknown";
  }
}
