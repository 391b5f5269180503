package dev.vez.domain.queue.stats;

import java.util.List;

/**
 * The longest-waiting flows, for metrics.
 *
 * @param perQueue the flow that waits longest in each queue with pending messages, ordered by queue
 * @param overall the flows that wait longest in all queues but dead-letter queues, the longest wait
 *     first
 */
public record LongestWaits(List<FlowWait> perQueue, List<FlowWait> overall) {

  public LongestWaits {
    perQueue = List.copyOf(perQueue);
    overall = List.copyOf(overall);
  }
}
