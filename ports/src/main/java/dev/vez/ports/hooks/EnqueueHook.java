package dev.vez.ports.hooks;

import dev.vez.ports.delivery.MessageContent;
import java.util.Map;
import java.util.function.Consumer;

/** A compiled {@code on_enqueue} script of one queue. Thread-safe; keeps no state between calls. */
@FunctionalInterface
public interface EnqueueHook {

  /**
   * Runs the script within its limits. Never throws because of anything the script does.
   *
   * @param input data for the script
   */
  HookResult<EnqueueHookOutput> run(Input input);

  /**
   * Like {@link #run(Input)}, and reports likely mistakes in the script, such as returning an
   * unknown key.
   *
   * @param warnings receives one line for each mistake, without any content of the message
   */
  default HookResult<EnqueueHookOutput> run(Input input, Consumer<String> warnings) {
    return run(input);
  }

  /**
   * Data for the script.
   *
   * @param queue name of the queue
   * @param headers of the message
   * @param payloadSize in bytes
   * @param requestedTenant as the producer has sent it; empty for none
   * @param limits the amounts that the producer has given, by shared limit
   * @param lane as the producer has sent it; empty for none
   * @param type the job type; empty for none
   * @param fallbackTenant applies if the script chooses no tenant; empty for none
   */
  record Input(
      String queue,
      Map<String, String> headers,
      int payloadSize,
      String requestedTenant,
      Map<String, Integer> limits,
      String lane,
      String type,
      String fallbackTenant) {
    /** Creates the input for a message without a lane or type. */
    public Input(
        String queue,
        Map<String, String> headers,
        int payloadSize,
        String tenant,
        Map<String, Integer> limits) {
      this(queue, headers, payloadSize, tenant, limits, "", "", tenant);
    }

    /** Creates the input for a message without tenant and limits. */
    public Input(String queue, Map<String, String> headers, int payloadSize) {
      this(queue, headers, payloadSize, "", Map.of());
    }

    /** Creates the input for a message, whose content may lack the payload. */
    public static Input of(String queue, MessageContent content, int payloadSize) {
      return new Input(
          queue,
          content.headers(),
          payloadSize,
          content.requestedTenant(),
          content.limits(),
          content.lane(),
          content.type(),
          content.fallbackTenant());
    }
  }
}
