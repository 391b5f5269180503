package dev.vez.ports.hooks;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.FailedAttempt;
import java.util.Map;
import java.util.function.Consumer;

/** A compiled {@code on_failure} script of one queue. Thread-safe; keeps no state between calls. */
@FunctionalInterface
public interface FailureHook {

  /**
   * Runs the script within its limits. Never throws because of anything the script does.
   *
   * @param input data for the script
   */
  HookResult<NackVerdict> run(Input input);

  /**
   * Like {@link #run(Input)}, and reports likely mistakes in the script, such as returning an
   * unknown key.
   *
   * @param warnings receives one line for each mistake, without any content of the message
   */
  default HookResult<NackVerdict> run(Input input, Consumer<String> warnings) {
    return run(input);
  }

  /**
   * Data for the script.
   *
   * @param queue name of the queue
   * @param id of the message
   * @param headers of the message
   * @param attempts number of failed attempts, including this one, 1 or greater
   * @param error the consumer's error text, or empty
   * @param reason how the attempt failed
   * @param tenant as the producer has sent it; empty for none
   * @param limits the amounts that the producer has given, by shared limit
   * @param type the job type; empty for none
   */
  record Input(
      String queue,
      MessageId id,
      Map<String, String> headers,
      int attempts,
      String error,
      FailedAttempt.Kind reason,
      String tenant,
      Map<String, Integer> limits,
      String type) {

    /** Creates the input for a nack of a message without tenant and limits. */
    public Input(
        String queue, MessageId id, Map<String, String> headers, int attempts, String error) {
      this(queue, id, headers, attempts, error, FailedAttempt.Kind.NACKED, "", Map.of(), "");
    }

    public Input {
      if (attempts < 1) {
        throw new IllegalArgumentException("attempts must be at least 1, but is " + attempts);
      }
    }
  }
}
