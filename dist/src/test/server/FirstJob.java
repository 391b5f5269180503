import dev.vez.client.Message;
import dev.vez.client.TemporaryBroker;

/** Runs a job on the broker of the class path. */
final class FirstJob {

  private FirstJob() {}

  public static void main(String[] arguments) {
    try (TemporaryBroker broker = TemporaryBroker.start()) {
      broker.client().declareQueue("orders");
      broker.client().publish(Message.of("orders", "hello"));
      if (broker.drain("orders", job -> System.out.println(job.text())).size() != 1) {
        throw new AssertionError("The job did not run");
      }
    }
  }
}
