package dev.vez.client.internal.publisher;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.Threads;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.CallException;
import dev.vez.client.internal.connection.Failures;
import dev.vez.client.internal.publisher.QueueGroups.Group;
import dev.vez.client.internal.publisher.QueueGroups.Load;
import dev.vez.client.internal.publisher.UnsentMessages.Outgoing;
import dev.vez.client.internal.publisher.UnsentMessages.Request;
import dev.vez.protos.vez.v1.FindGroupsRequest;
import dev.vez.protos.vez.v1.FindGroupsResponse;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The streams, the buffers and the retries of a producer. Thread-safe. */
public final class MessageSender implements PublishStream.Listener {

  /** Maximum time for which the sender thread sleeps. */
  private static final long SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * Minimum interval between two checks for messages that have timed out. A check looks at each
   * queue with unsent messages, which may be thousands.
   */
  private static final long TIMEOUT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * How much longer than the message timeout a stream may be silent before the producer opens
   * another one.
   */
  private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** If the broker keeps rejecting a message for this time, the producer logs why. */
  private static final long STALL_WARNING_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * If one of several groups has accepted nothing for this time, callers no longer wait for room,
   * because they also have messages for the others. A leader change takes less time.
   */
  private static final long GROUP_STALL_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long UNANSWERED_BYTES_MAX = 32 << 20;

  /** Maximum length of a queue name, and number of headers. The broker accepts far fewer. */
  private static final int TEXT_MAX = 1_024;

  private final ManagedChannel channel;
  private final SenderOptions options;
  private final long timeoutNanos;
  private final PublishWarnings warnings;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition room = lock.newCondition();
  private final Condition work = lock.newCondition();

  // All fields below are guarded by the lock.
  private final UnsentMessages unsent;
  private final QueueGroups groups = new QueueGroups();
  private final Map<Group, PublishStream> streams = new HashMap<>();
  private boolean isLookingUp;

  private long timeoutCheckNanos = System.nanoTime();

  private int unanswered;

  private boolean closing;

  /** The number of the last message that {@link #drain} waits for, and how many it still does. */
  private long drainNumber;

  private int draining;

  /** Whether a thread is sending a request. */
  private boolean isSending;

  /** Tasks for when the lock is released, such as completing the stages of answered messages. */
  private final List<Runnable> completions = new ArrayList<>();

  /** Threads that are running such tasks. */
  private final Set<Thread> completing = new HashSet<>();

  public MessageSender(ManagedChannel channel, SenderOptions options, PublishWarnings warnings) {

    this.channel = channel;
    this.options = options;
    this.timeoutNanos = Arguments.nanos(options.timeout());
    this.warnings = warnings;
    this.unsent = new UnsentMessages(options, System::currentTimeMillis);
    Threads.daemon(this::runSendLoop, "vez-producer").start();
  }

  /**
   * Sends a message. Blocks while the buffer of its group is full.
   *
   * @param deliverAt when the message is to be delivered; null if it has its delay
   * @return the broker's result, which has no failure and a known status
   */
  public CompletableFuture<PublishResult> send(
      String queue, NewMessage encoded, @Nullable Instant deliverAt) {
    if (queue.length() > TEXT_MAX
        || encoded.getHeadersCount() > TEXT_MAX
        || encoded.getLimitsCount() > TEXT_MAX) {
      // The broker could not read a request that contains the message, and would end the stream.
      return rejected(
          queue.substring(0, Math.min(queue.length(), TEXT_MAX)),
          Failures.invalid(
              ("a message allows a queue name of at most 255 characters, at most 128 headers"
                      + " and at most 16 limits, but has %d, %d and %d")
                  .formatted(queue.length(), encoded.getHeadersCount(), encoded.getLimitsCount())));
    }
    return add(queue, encoded, deliverAt);
  }

  private CompletableFuture<PublishResult> add(
      String queue, NewMessage message, @Nullable Instant deliverAt) {
    long bytes = message.getSerializedSize();
    long deadlineNanos = System.nanoTime() + timeoutNanos;
    lock.lock();
    try {
      while (!closing && !hasRoom(groups.of(queue).load, bytes)) {
        Group group = groups.of(queue);
        long now = System.nanoTime();
        long limitNanos =
            groups.hasOthers(group)
                ? group.progressNanos + GROUP_STALL_NANOS - now
                : Long.MAX_VALUE;
        if (limitNanos <= 0) {
          return rejected(queue, Failures.groupStalled(group.lastFailure));
        }
        long unused = room.awaitNanos(Math.min(deadlineNanos - now, limitNanos));
        if (System.nanoTime() - deadlineNanos >= 0) {
          return rejected(queue, timedOut(group));
        }
      }
      if (closing) {
        return rejected(queue, new IllegalStateException("The producer is closed"));
      }
      unanswered++;
      groups.count(queue, message, 1);
      CompletableFuture<PublishResult> answer =
          unsent.add(queue, message, deliverAt, deadlineNanos);
      // A single message is sent by this thread, because waking the other one takes longer.
      if (unanswered > 1 || !sendDirectly(groups.of(queue))) {
        work.signal();
      }
      return answer;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return rejected(
          queue,
          new CancellationException(
              "Interrupted while waiting for the broker to confirm messages"));
    } finally {
      lock.unlock();
    }
  }

  private CompletableFuture<PublishResult> rejected(String queue, RuntimeException failure) {
    warnings.publishFailed(queue, failure);
    return CompletableFuture.failedFuture(failure);
  }

  private CallException timedOut(Group group) {
    return Failures.timedOut(options.timeout(), group.lastFailure);
  }

  private boolean sendDirectly(Group group) {
    return streams.containsKey(group) && sendNext(group, System.nanoTime()) == 0;
  }

  private boolean hasRoom(Load load, long bytes) {
    return load.buffered == 0
        || (load.buffered < options.unansweredMessages()
            && load.bufferedBytes + bytes <= UNANSWERED_BYTES_MAX);
  }

  /** Waits for all messages and their continuations. Returns at once in a continuation. */
  public void flush() {
    lock.lock();
    try {
      if (completing.contains(Thread.currentThread())) {
        return;
      }
      while (unanswered > 0 || !completing.isEmpty()) {
        room.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Rejects further messages, without waiting. */
  public void close() {
    lock.lock();
    try {
      closing = true;
      work.signal();
      room.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for the messages sent so far, which takes at most the timeout. Unlike {@link #flush}, it
   * also returns if other threads keep sending, or if a continuation has called System.exit.
   */
  public void drain() throws InterruptedException {
    lock.lock();
    try {
      drainNumber = unsent.lastNumber();
      draining = unanswered;
      for (long nanos = timeoutNanos + 2 * SLEEP_NANOS; draining > 0 && nanos > 0; ) {
        nanos = room.awaitNanos(nanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Completes when the producer is closed and all its messages are answered. */
  public CompletableFuture<Void> ended() {
    return ended;
  }

  // Sender thread

  private void runSendLoop() {
    lock.lock();
    try {
      while (!(closing && unanswered == 0)) {
        long now = System.nanoTime();
        if (now - timeoutCheckNanos >= TIMEOUT_CHECK_NANOS) {
          timeoutCheckNanos = now;
          failTimedOut(now);
        }
        long pauseNanos = sendNext(now);
        if (pauseNanos > 0) {
          long unused = work.awaitNanos(Math.min(SLEEP_NANOS, pauseNanos));
        }
      }
      List.copyOf(streams.values()).forEach(PublishStream::halfClose);
    } catch (InterruptedException e) {
      throw new IllegalStateException("The producer thread was interrupted", e);
    } finally {
      lock.unlock();
      ended.complete(null);
    }
  }

  /**
   * Sends a request, or opens a stream for it.
   *
   * @return how many nanoseconds to wait if nothing can be sent now, otherwise 0
   */
  private long sendNext(long now) {
    List<String> unresolved = isLookingUp ? List.of() : groups.unresolved();
    if (!unresolved.isEmpty()) {
      isLookingUp = true;
      outsideLock(() -> lookUp(unresolved));
      return 0;
    }
    long pauseNanos = SLEEP_NANOS;
    for (int left = groups.size(); left > 0 && pauseNanos > 0; left--) {
      pauseNanos = Math.min(pauseNanos, sendNext(groups.next(), now));
    }
    return pauseNanos;
  }

  private long sendNext(Group group, long now) {
    PublishStream current = streams.get(group);
    if (isSending || group.load.unanswered == 0) {
      return SLEEP_NANOS;
    }
    if (current == null) {
      if (now - group.connectNanos < 0) {
        return group.connectNanos - now;
      }
      PublishStream opened = new PublishStream(this, group, channel);
      streams.put(group, opened);
      outsideLock(opened::start);
      return 0;
    }
    long bytesMax = current.messageBytesMax();
    Request request =
        bytesMax == 0 ? null : unsent.next(now, bytesMax, queue -> groups.belongs(queue, group));
    if (request == null) {
      return unsent.nanosToNext(now);
    }
    Outgoing first = request.messages().get(0);
    if (first.bytes() > bytesMax) {
      unsent.answered(request, List.of(), Duration.ZERO);
      fail(
          first,
          Failures.invalid(
              ("the message must be at most %d bytes including headers, but is %d"
                      + " (server.max_message_bytes minus delivery overhead)")
                  .formatted(bytesMax, first.bytes())));
      complete();
    } else if (unsent.isRetryKeyExpired(request)) {
      unsent.answered(request, List.of(), Duration.ZERO);
      CallException failure = timedOut(group);
      request.messages().forEach(each -> fail(each, failure));
      complete();
    } else {
      current.add(request);
      isSending = true;
      try {
        outsideLock(() -> current.send(request));
      } finally {
        isSending = false;
      }
      if (!unsent.isEmpty()) {
        work.signal();
      }
    }
    return 0;
  }

  private void lookUp(List<String> queues) {
    List<String> names = new ArrayList<>();
    var call =
        channel.newCall(
            VezServiceGrpc.getFindGroupsMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(RESPONSE_TIMEOUT_NANOS, TimeUnit.NANOSECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(FindGroupsResponse response) {
            names.addAll(response.getGroupsList());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            locked(
                () -> {
                  isLookingUp = false;
                  groups.resolve(queues, names);
                  room.signalAll();
                });
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(FindGroupsRequest.newBuilder().addAllQueues(queues).build());
    call.halfClose();
  }

  private void failTimedOut(long now) {
    Map<Group, CallException> failures = new HashMap<>();
    for (Outgoing message : unsent.takeTimedOut(now)) {
      Group group = groups.of(message.queue());
      CallException last = group.lastFailure;
      fail(
          message,
          message.isMember() && last != null && last.reason().equals(Failures.BACKLOG_FULL)
              ? last
              : failures.computeIfAbsent(group, this::timedOut));
    }
    complete();
    groups.all().forEach(group -> checkStream(group, now));
  }

  private void checkStream(Group group, long now) {
    PublishStream stream = streams.get(group);
    List<Outgoing> silent = stream == null ? List.of() : stream.takeTimedOut(now);
    if (!silent.isEmpty()) {
      CallException failure =
          Failures.unknown("no response within " + options.timeout().toMillis() + " ms", null);
      silent.forEach(each -> fail(each, failure));
    }
    complete();
    PublishStream current = streams.get(group);
    boolean isUnused = groups.removeIfUnused(group);
    long limitNanos = timeoutNanos + RESPONSE_TIMEOUT_NANOS;
    if (current != null && (isUnused || current.isSilentSince(now - limitNanos))) {
      streams.remove(group);
      outsideLock(() -> current.cancel(isUnused ? "no longer needed" : "no response in time"));
    }
  }

  // Answers

  @Override
  public void locked(Runnable task) {
    lock.lock();
    try {
      task.run();
      if (unanswered > 0 || closing) {
        work.signal();
      }
      complete();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void whenUnlocked(Runnable task) {
    completions.add(task);
  }

  @Override
  public void useGroups() {
    groups.enable();
  }

  @Override
  public void succeed(Outgoing message, PublishResult result) {
    answer(message, () -> message.answer().complete(result));
  }

  @Override
  public void fail(Outgoing message, CallException failure) {
    CallException cause =
        message.isUnknown() && !failure.reason().equals(Failures.OUTCOME_UNKNOWN)
            ? Failures.unknown(
                "an earlier attempt may have succeeded, and the retry failed: "
                    + failure.getMessage(),
                failure)
            : failure;
    if (!message.isMember()) { // The batch throws the failure of a member.
      warnings.publishFailed(message.queue(), cause);
    }
    answer(message, () -> message.answer().completeExceptionally(cause));
  }

  private void answer(Outgoing message, Runnable completion) {
    unanswered--;
    draining -= message.number() <= drainNumber ? 1 : 0;
    groups.count(message.queue(), message.message(), -1);
    completions.add(completion);
  }

  @Override
  public void answered(
      Request request, List<Outgoing> again, Duration delay, @Nullable CallException failure) {
    Group group = groups.of(request.queue());
    group.lastFailure = failure == null ? group.lastFailure : failure;
    if (again.size() < request.messages().size()) {
      group.progressNanos = System.nanoTime();
    }
    if (failure != null && failure.reason().equals(Failures.BACKLOG_FULL)) {
      unsent.answered(request, again, unsent.backlogDelay(request, again, delay));
      return;
    }
    unsent.answered(request, again, delay);
    if (failure != null && !failure.reason().isEmpty() && !again.isEmpty()) {
      long waitedNanos = System.nanoTime() - (again.get(0).deadlineNanos() - timeoutNanos);
      if (waitedNanos + delay.toNanos() >= STALL_WARNING_NANOS) {
        warnings.publishStalled(request.queue(), failure);
      }
    }
  }

  @Override
  public void ended(PublishStream closed, CallException failure, boolean isFinal) {
    Group group = closed.group();
    streams.remove(group, closed);
    groups.invalidate(group);
    group.lastFailure = failure;
    if (closed.hasAnswered()) {
      group.backoff.reset();
    }
    group.connectNanos = System.nanoTime() + group.backoff.next();
    if (isFinal) {
      unsent.takeAll().forEach(each -> fail(each, failure));
    } else if (group.backoff.hasJustReachedMax()) {
      Warnings.unavailable(failure);
    }
  }

  /** Completes the stages of answered messages, and releases the lock meanwhile. */
  private void complete() {
    if (completions.isEmpty()) {
      return;
    }
    List<Runnable> tasks = List.copyOf(completions);
    completions.clear();
    boolean isOutermost = completing.add(Thread.currentThread());
    room.signalAll();
    outsideLock(() -> tasks.forEach(Runnable::run));
    if (isOutermost) {
      completing.remove(Thread.currentThread());
      room.signalAll();
    }
  }

  private void outsideLock(Runnable task) {
    lock.unlock();
    try {
      task.run();
    } finally {
      lock.lock();
    }
  }
}
