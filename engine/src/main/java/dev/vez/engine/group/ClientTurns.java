package dev.vez.engine.group;

import dev.vez.ports.limit.Client;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Orders requests for the log. Clients get equal shares of the log, so a client does not wait
 * longer because another client has sent more. The {@linkplain CommandRequest#tenant tenants} of a
 * client divide its share in the same way. Requests with the same client and tenant keep their
 * order.
 *
 * <p>This is start-time fair queueing (Goyal, Vin and Cheng, 1996) on two levels: a request starts
 * at the virtual time at which the previous one ends, and the earliest start is served first. Not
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

  /** The requests of a client, with a virtual time of their own. */
  private static final class OfClient {
    final Queue<Waiting> requests = new PriorityQueue<>();

    /** Virtual time at which the last request of each tenant ends. */
    final Map<String, Long> ends = new HashMap<>();

    long now;

    /** In the virtual time of all clients: when the next request of this client starts. */
    long start;

    /** Decides between clients with the same start. */
    long number;
  }

  /** The clients that have requests, in turn. */
  private final Queue<OfClient> turns =
      new PriorityQueue<>(
          (a, b) ->
              a.start == b.start
                  ? Long.compare(a.number, b.number)
                  : Long.compare(a.start, b.start));

  private final Map<Client, OfClient> clients = new HashMap<>();

  /** Virtual time: the start of the last request that was removed. */
  private long now;

  private long lastNumber;

  void add(CommandRequest request) {
    OfClient client = clients.computeIfAbsent(request.client(), _ -> new OfClient());
    String tenant = request.tenant();
    long start = Math.max(client.now, client.ends.getOrDefault(tenant, 0L));
    client.ends.put(tenant, start + request.work());
    client.requests.add(new Waiting(start, ++lastNumber, request));
    if (client.requests.size() == 1) {
      awaitTurn(client);
    }
  }

  private void awaitTurn(OfClient client) {
    client.start = Math.max(now, client.start);
    client.number = client.requests.element().number;
    turns.add(client);
  }

  @Nullable CommandRequest peek() {
    OfClient client = turns.peek();
    return client == null ? null : client.requests.element().request;
  }

  @Nullable CommandRequest poll() {
    OfClient client = turns.poll();
    if (client == null) {
      return null;
    }
    Waiting next = client.requests.remove();
    now = client.start;
    client.start += next.request.work();
    client.now = next.start;
    if (!client.requests.isEmpty()) {
      awaitTurn(client);
    } else if (turns.isEmpty()) {
      clients.clear();
    } else {
      client.ends.clear();
    }
    return next.request;
  }

  boolean isEmpty() {
    return turns.isEmpty();
  }

  /** Returns all requests in any order. */
  Iterable<CommandRequest> all() {
    return () ->
        turns.stream().flatMap(client -> client.requests.stream()).map(Waiting::request).iterator();
  }
}
