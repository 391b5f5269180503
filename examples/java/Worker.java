import dev.vez.client.Consumer;
import dev.vez.client.ReceivedMessage;
import dev.vez.client.SubscribeOptions;
import dev.vez.client.VezClient;

/**
 * Processes the messages of a queue until SIGTERM or Ctrl-C: {@code java Worker.java QUEUE}. The
 * client reconnects by itself.
 */
final class Worker {

  public static void main(String[] arguments) throws Exception {
    VezClient client = Connection.open();
    Consumer consumer =
        client.subscribe(
            arguments[0],
            SubscribeOptions.DEFAULT, // acks when the handler returns, nacks when it throws
            delivery -> work(delivery.message()));
    // When the program is stopped, the client waits for the running job and returns all others.
    consumer.ended().toCompletableFuture().join();
  }

  private static void work(ReceivedMessage message) throws InterruptedException {
    String payload = message.payload().toStringUtf8();
    System.out.println("started " + payload);
    Thread.sleep(500); // Your work.
    System.out.println("finished " + payload);
  }
}
