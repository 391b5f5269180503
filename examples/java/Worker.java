import dev.vez.client.Job;
import dev.vez.client.VezClient;

/**
 * Processes the messages of a queue until SIGTERM or Ctrl-C: {@code java Worker.java QUEUE}. The
 * variables VEZ_ADDR, VEZ_API_KEY and VEZ_TLS_CA_CERT name the broker.
 */
final class Worker {

  public static void main(String[] arguments) {
    try (VezClient client = VezClient.fromEnvironment()) {
      client.consume(arguments[0], 1, Worker::work); // acks if it returns, nacks if it throws
      // When the program is stopped, the client waits for the running job and returns all others.
      client.run();
    }
  }

  private static void work(Job job) throws InterruptedException {
    System.out.println("started " + job.text());
    Thread.sleep(500); // Your work.
    System.out.println("finished " + job.text());
  }
}
