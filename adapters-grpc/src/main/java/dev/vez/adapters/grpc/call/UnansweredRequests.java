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
 * @param <R> result of each message in a request
 */
final class UnansweredRequests<R> {

  /** A request that is not answered yet. Does not retain its messages. */
  static final class Request<R> {

    private final long sequence;
    private long bytes;
    private volatile @Nullable Result<List<Result<R>>> result;

    private Request(long sequence, long bytes) {
      this.sequence = sequence;
      this.bytes = bytes;
    }
  }

  /** Sends the answer to a request. */
  @FunctionalInterface
  interface Sender<R> {
    void send(long sequence, Result<List<Result<R>>> result);
  }

  private final StreamCall<?, ?> stream;
  private final ClientMemory memory;
  private final ConcurrentLinkedQueue<Request<R>> requests = new ConcurrentLinkedQueue<>();

  UnansweredRequests(StreamCall<?, ?> stream) {
    this.stream = stream;
    this.memory = ClientMemory.of(stream.call);
  }

  /** Adds a request, which must be executed next. */
  Request<R> add(long sequence, Understood<?> arrived) {
    Request<R> request = new Request<>(sequence, arrived.size());
    requests.add(request);
    return request;
  }

  /** Executes a request as soon as there is memory for it, and then reads the next one. */
  void execute(Request<R> request, Supplier<CompletionStage<Result<List<Result<R>>>>> operation) {
    if (!memory.enter(request.bytes, () -> start(request, operation))) {
      request.bytes = 0;
      answer(request, Result.rejected(memory.exceeded()));
      stream.readNext();
    }
  }

  private void start(
      Request<R> request, Supplier<CompletionStage<Result<List<Result<R>>>>> operation) {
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

  private void fail(Request<R> request, @Nullable Throwable failure) {
    requests.remove(request);
    memory.release(request.bytes);
    stream.endUnexpectedly(failure);
  }

  private void answer(Request<R> request, Result<List<Result<R>>> result) {
    request.result = result;
    stream.run();
  }

  /** Sends the next answer. Returns false if there is none yet. */
  boolean answerNext(Sender<R> sender) {
    Request<R> next = requests.peek();
    Result<List<Result<R>>> result = next == null ? null : next.result;
    if (next == null || result == null) {
      return false;
    }
    requests.remove();
    sender.send(next.sequence, result);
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
