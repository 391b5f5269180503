package dev.vez.engine.group;

import dev.vez.ports.limit.Client;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Orders requests for the log. Clients get equal shares of the log, so a client does not wait
 * longer because another client has sent more. Each client's requests keep their order.
 *
 * <p>This is start-time fair queueing (Goyal, Vin and Cheng, 1996): a request starts at the virtual
 * time at which its client's previous request ends, and the earliest start is served first. Not
 * thread-safe.
 */
final class ClientTurns {

  private record Waiting(long start, long number, CommandRequest request)
      implements Comparable<Waiting> {

    @Override
    public int compareTo(Waiting other) {
      int order = Long.compare(start, other.start);
      return order == 0 ? Long.compare(number, other.number) : order;
    }
  }

  private final Queue<Waiting> requests = new PriorityQueue<>();

  /** Virtual time at which the last request of each client ends. */
  private final Map<Client, Long> ends = new HashMap<>();

  /** Virtual time: the start of the last request that was removed. */
  private long now;

  private long lastNumber;

  void add(CommandRequest request) {
    long start = Math.max(now, ends.getOrDefault(request.client(), 0L));
    ends.put(request.client(), start + request.work());
    requests.add(new Waiting(start, ++lastNumber, request));
  }

  @Nullable CommandRequest peek() {
    Waiting next = requests.peek();
    return next == null ? null : next.request;
  }

  @Nullable CommandRequest poll() {
    Waiting next = requests.poll();
    if (next == null) {
      return null;
    }
    now = next.start;
    if (requests.isEmpty()) {
      ends.clear();
    }
    return next.request;
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /** Returns all requests in any order. */
  Iterable<CommandRequest> all() {
    return () -> requests.stream().map(Waiting::request).iterator();
  }
}
