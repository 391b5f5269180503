package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.connection.ClientMemory;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stream's requests whose responses have not been sent yet. Responses go out in order, and the
 * client is charged for each request until then. The stream reads one request at a time, after the
 * engine has accepted the previous one, so it stops reading when the client runs out of memory.
 *
 * @param <O> outline of a request: what its response needs to know, such as its sequence number
 * @param <R> result of each message in a request
 */
final class UnansweredRequests<O, R> {

  /** A request that is not answered yet. Does not retain its messages. */
  static final class Request<O, R> {

    private final O outline;
    private long bytes;
    private volatile @Nullable Result<List<Result<R>>> result;

    private Request(O outline, long bytes) {
      this.outline = outline;
      this.bytes = bytes;
    }
  }

  /** Sends the answer to a request. */
  @FunctionalInterface
  interface Sender<O, R> {
    void send(O outline, Result<List<Result<R>>> result);
  }

  private final StreamCall<?, ?> stream;
  private final ClientMemory memory;
  private final ConcurrentLinkedQueue<Request<O, R>> requests = new ConcurrentLinkedQueue<>();

  UnansweredRequests(StreamCall<?, ?> stream) {
    this.stream = stream;
    this.memory = ClientMemory.of(stream.call);
  }

  /** Adds a request, which must be executed next. */
  Request<O, R> add(O outline, Understood<?> arrived) {
    Request<O, R> request = new Request<>(outline, arrived.size());
    requests.add(request);
    return request;
  }

  /** Executes a request as soon as there is memory for it, and then reads the next one. */
  void execute(
      Request<O, R> request, Supplier<CompletionStage<Result<List<Result<R>>>>> operation) {
    if (!memory.enter(request.bytes, () -> start(request, operation))) {
      request.bytes = 0;
      answer(request, Result.rejected(memory.exceeded()));
      stream.readNext();
    }
  }

  private void start(
      Request<O, R> request, Supplier<CompletionStage<Result<List<Result<R>>>>> operation) {
    CompletionStage<Result<List<Result<R>>>> result;
    try {
      result = operation.get();
    } catch (RuntimeException e) {
      fail(request, e);
      return;
    }
    // Reads the next request only after the engine has this one, to keep the order.
    stream.readNext();
    result.whenComplete(
        (value, failure) -> {
          if (value == null) {
            fail(request, failure);
          } else {
            answer(request, value);
          }
        });
  }

  private void fail(Request<O, R> request, @Nullable Throwable failure) {
    requests.remove(request);
    memory.release(request.bytes);
    stream.endUnexpectedly(failure);
  }

  private void answer(Request<O, R> request, Result<List<Result<R>>> result) {
    request.result = result;
    stream.run();
  }

  /** Sends the next answer. Returns false if there is none yet. */
  boolean answerNext(Sender<O, R> sender) {
    Request<O, R> next = requests.peek();
    Result<List<Result<R>>> result = next == null ? null : next.result;
    if (next == null || result == null) {
      return false;
    }
    requests.remove();
    sender.send(next.outline, result);
    memory.release(next.bytes);
    return true;
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /**
   * Drops the requests that have not reached the engine, because the stream has ended. Called again
   * whenever the engine answers a request.
   */
  void close() {
    memory.leave();
    requests.removeIf(
        request -> {
          boolean isAnswered = request.result != null;
          if (isAnswered) {
            memory.release(request.bytes);
          }
          return isAnswered;
        });
  }
}
