package dev.vez.cli.relay;

import dev.vez.protos.vez.v1.FindGroupsRequest;
import dev.vez.protos.vez.v1.FindGroupsResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;

/**
 * The streams to the broker: one for each Raft group. A group whose stream fails is paused, so that
 * the rows of other groups are still published. Other failures throw {@link
 * StatusRuntimeException}. Not thread-safe.
 */
final class GroupStreams implements AutoCloseable {

  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /**
   * All groups wait for a failing attempt, so the pause is this many times as long as the attempt.
   */
  private static final int PAUSE_FACTOR = 4;

  /** The broker's limit for one {@code FindGroups} call. */
  private static final int LOOKUP_QUEUES_MAX = 100;

  /** Uses the stream of a group. */
  interface Step {
    void run(BrokerStream stream) throws InterruptedException;
  }

  private record Pause(Deadline end, StatusRuntimeException cause, Set<String> queues) {}

  private final Channel channel;
  private final BrokerStream first;
  private final Map<String, BrokerStream> streams = new HashMap<>();
  private final Map<String, Pause> pauses = new HashMap<>();
  private final Map<String, String> groupOfQueue = new HashMap<>();

  /**
   * @param first an open stream, which carries all requests unless the broker has groups. The
   *     caller closes it
   */
  GroupStreams(Channel channel, BrokerStream first) {
    this.channel = channel;
    this.first = first;
  }

  /** See {@link BrokerStream#bytesMax}. */
  int bytesMax() {
    return first.bytesMax();
  }

  /** Forgets the streams and pauses that have ended. */
  void beginRound() {
    first.checkOpen();
    streams.values().removeIf(BrokerStream::hasEnded);
    pauses.values().removeIf(pause -> pause.end().isExpired());
  }

  /** Whether a queue is known to belong to a paused group. */
  boolean isPaused(String queue) {
    return pauses.values().stream().anyMatch(pause -> pause.queues().contains(queue));
  }

  /** The cause of a current pause, if there is one. */
  Optional<StatusRuntimeException> failure() {
    return pauses.values().stream().map(Pause::cause).findAny();
  }

  /** Looks up the groups of this round's queues. */
  void findGroups(List<String> queues, Deadline deadline) {
    groupOfQueue.clear();
    if (first.hasGroups()) {
      queues.stream()
          .gather(Gatherers.windowFixed(LOOKUP_QUEUES_MAX))
          .forEach(some -> lookUp(some, deadline));
    }
  }

  private void lookUp(List<String> queues, Deadline deadline) {
    FindGroupsResponse found =
        VezServiceGrpc.newBlockingStub(channel)
            .withDeadline(deadline)
            .findGroups(FindGroupsRequest.newBuilder().addAllQueues(queues).build());
    for (int i = 0; i < queues.size(); i++) {
      groupOfQueue.put(queues.get(i), found.getGroups(i));
    }
  }

  /** Runs a step on the stream for a queue of this round, unless its group is paused. */
  void use(String queue, Deadline deadline, Step step) throws InterruptedException {
    String group = groupOfQueue.get(queue);
    if (group == null) {
      step.run(first);
    } else if (pauses.containsKey(group)) {
      pauses.get(group).queues().add(queue);
    } else {
      useOrPause(group, deadline, step);
    }
  }

  private void useOrPause(String group, Deadline deadline, Step step) throws InterruptedException {
    long start = System.nanoTime();
    boolean isNew = !streams.containsKey(group);
    BrokerStream stream = streams.computeIfAbsent(group, _ -> new BrokerStream(channel));
    try {
      if (isNew) {
        stream.awaitOpen(deadline);
      }
      step.run(stream);
    } catch (StatusRuntimeException failure) {
      streams.remove(group);
      stream.close();
      long nanos =
          Math.clamp(PAUSE_FACTOR * (System.nanoTime() - start), PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
      pauses.put(
          group, new Pause(Deadline.after(nanos, TimeUnit.NANOSECONDS), failure, new HashSet<>()));
    }
  }

  @Override
  public void close() {
    streams.values().forEach(BrokerStream::close);
  }
}
