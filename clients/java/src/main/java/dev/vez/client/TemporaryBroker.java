package dev.vez.client;

import dev.vez.client.internal.Environment;
import dev.vez.client.internal.PackagedBroker;
import dev.vez.client.internal.Threads;
import dev.vez.client.internal.connection.RetryingCalls;
import dev.vez.client.internal.worker.HandlerFailure;
import dev.vez.client.internal.worker.JobLog;
import dev.vez.client.internal.worker.JobState;
import dev.vez.client.internal.worker.SingleJob;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A real broker for tests, on free ports and with a temporary data directory. It runs {@code vez
 * server --temporary}, and never outlives this process. Starting takes a few seconds, so share it
 * between tests; in JUnit, as a static field with {@code @AutoClose}.
 */
public final class TemporaryBroker implements AutoCloseable {

  private static final String ADDRESS = "address: ";
  private static final long START_SECONDS = 120;
  private static final long STOP_SECONDS = 30;

  private final Process process;
  private final String address;
  private final VezClient client;
  private final ClientOptions options;

  private TemporaryBroker(Process process, String address, ClientOptions options) {
    this.process = process;
    this.address = address;
    this.client = VezClient.of(BrokerAddress.parse(address), options);
    this.options = options;
  }

  /**
   * Starts the program that the environment variable {@code VEZ} names, else the broker of the
   * artifact {@code dev.vez:vez-server}, else {@code vez} from the {@code PATH}. Returns once the
   * broker accepts calls. Its warnings go to standard error.
   *
   * @throws IllegalStateException if the program is missing, fails, or takes two minutes to start
   */
  public static TemporaryBroker start() {
    return start(ClientOptions.DEFAULT);
  }

  /** Like {@link #start()}, with options for its {@link #client}, such as a codec. */
  public static TemporaryBroker start(ClientOptions options) {
    String program = Environment.variable("VEZ", "");
    return start(program.isEmpty() ? PackagedBroker.program().orElse("vez") : program, options);
  }

  static TemporaryBroker start(String program, ClientOptions options) {
    Process process;
    try {
      process =
          new ProcessBuilder(program, "server", "--temporary")
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
    } catch (IOException e) {
      throw new IllegalStateException(
          "Cannot run '"
              + program
              + "'. Add the test dependency dev.vez:vez-server, put vez on the PATH, or set the"
              + " environment variable VEZ to its path",
          e);
    }
    try {
      String address =
          CompletableFuture.supplyAsync(
                  () -> readAddress(process), task -> Threads.daemon(task, "vez-start").start())
              .orTimeout(START_SECONDS, TimeUnit.SECONDS)
              .join();
      return new TemporaryBroker(process, address, options);
    } catch (RuntimeException e) {
      process.destroy();
      throw new IllegalStateException(
          "'" + program + " server --temporary' did not start a broker; see its standard error", e);
    }
  }

  private static String readAddress(Process process) {
    try {
      BufferedReader output = process.inputReader();
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(ADDRESS)) {
          return line.substring(ADDRESS.length());
        }
      }
      throw new IOException("The broker exited without printing its address");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the address for clients, such as {@code http://127.0.0.1:41234}. */
  public String address() {
    return address;
  }

  /** Returns a client of this broker, which is closed with the broker. */
  public VezClient client() {
    return client;
  }

  /**
   * Runs the jobs of a queue on this thread, one after the other, until none runs or could start.
   * It does not wait for scheduled messages, retries or limits. Jobs get no stop signal, and must
   * end within the queue's visibility timeout.
   *
   * @return how the handler has ended for each job, in the order of delivery
   * @throws VezException if a call fails, for example because the queue does not exist
   * @throws IllegalStateException if the broker refuses to settle a job
   * @throws AssertionError if a job is {@linkplain Decline declined}; the verdict is its cause
   * @throws Error if the handler throws one, such as a failed assertion
   */
  public List<HandlerResult> drain(String queue, JobHandler handler) {
    ReceiveRequest receive = ReceiveRequest.newBuilder().setQueue(queue).build();
    ExplainRequest explain = ExplainRequest.newBuilder().setQueue(queue).build();
    RetryingCalls calls = client.calls();
    HandlerRunner runner = new HandlerRunner(handler, options);
    List<HandlerResult> results = new ArrayList<>();
    while (true) {
      var received = calls.atMostOnce(VezServiceGrpc.getReceiveMethod(), receive);
      if (received.getDeliveriesCount() == 0) {
        if (calls.idempotent(VezAdminGrpc.getExplainMethod(), explain).getWorkersWanted() == 0) {
          return results;
        }
        continue;
      }
      JobState state = new JobState(received.getDeliveries(0));
      var call = runner.prepare(state);
      Map<String, String> logContext = JobLog.context();
      try {
        SingleJob.run(state, call, settle -> settle(calls, queue, settle));
      } finally {
        JobLog.enter(logContext, null);
      }
      HandlerFailure failure = state.failure();
      Throwable thrown = failure == null ? null : failure.error();
      if (thrown instanceof Error error) {
        throw error;
      }
      results.add(new HandlerResult(call.job(), thrown).unlessDeclined());
    }
  }

  private static SettleResponse settle(RetryingCalls calls, String queue, SettleRequest request) {
    return calls.atMostOnce(
        VezServiceGrpc.getSettleMessagesMethod(), request.toBuilder().setQueue(queue).build());
  }

  /** Closes the client, and stops the broker. Idempotent. */
  @Override
  public void close() {
    client.close();
    process.destroy();
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
