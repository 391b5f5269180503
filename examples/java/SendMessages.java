import dev.vez.client.ClientOptions;
import dev.vez.client.Message;
import dev.vez.client.VezClient;

/** Sends messages to a queue: {@code java SendMessages.java QUEUE TENANT PAYLOAD...} */
final class SendMessages {

  public static void main(String[] arguments) {
    // With idempotency keys, the broker recognises messages that the client has to repeat.
    try (VezClient client = VezClient.fromEnvironment(ClientOptions.DEFAULT.withIdempotency(true))) {
      for (int i = 2; i < arguments.length; i++) {
        Message message = Message.of(arguments[i]).header("tenant", arguments[1]);
        String id = client.publish(arguments[0], message).id();
        // From here on, the message survives a crash of the broker.
        System.out.println("sent " + arguments[i] + " " + id);
      }
    }
  }
}
