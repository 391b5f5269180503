package dev.vez.simulation.world;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.config.Setting;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.RetryKey;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.simulation.audit.Event.KeyStep;
import dev.vez.simulation.world.CatalogueReading.Executed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Extracts from entries the changes that idempotency keys depend on. */
final class KeyReading {

  private KeyReading() {}

  /**
   * Returns the relevant steps of an entry, in order.
   *
   * @param accepted the messages that it has added to their queues
   */
  static List<KeyStep> steps(List<Executed> commands, Set<MessageId> accepted) {
    List<KeyStep> steps = new ArrayList<>();
    for (Executed each : commands) {
      each.changes().forEach(change -> addChange(change, steps));
      if (each.command() instanceof PublishMessages publish) {
        RetryKey retry = publish.retry();
        for (int i = 0; i < publish.messages().size(); i++) {
          NewMessage message = publish.messages().get(i);
          // The workload never uses both kinds of keys for one message.
          String key =
              retry == null
                  ? message.idempotencyKey()
                  : "#" + retry.key() + "/" + retry.position(i);
          if (!key.isEmpty()) {
            steps.add(
                new KeyStep.Used(
                    publish.queue(),
                    key,
                    message.id(),
                    numberOf(message.payload()),
                    accepted.contains(message.id()),
                    retry == null ? 0 : retry.windowMillis()));
          }
        }
      }
    }
    return steps;
  }

  private static void addChange(CatalogueChange change, List<KeyStep> steps) {
    switch (change) {
      case CatalogueChange.SetGroupSetting(var setting, var value) ->
          steps.add(new KeyStep.Changed(setting, value));
      case CatalogueChange.DeleteQueue(var queue) -> steps.add(new KeyStep.QueueGone(queue));
      case CatalogueChange.SetQueueSettings(var queue, var settings)
          when settings.has(Setting.IDEMPOTENCY_WINDOW) ->
          steps.add(new KeyStep.FixedWindow(queue, settings.number(Setting.IDEMPOTENCY_WINDOW)));
      case CatalogueChange.CreateQueue _,
          CatalogueChange.LinkDeadLetters _,
          CatalogueChange.SetQueueSettings _,
          CatalogueChange.EndPause _,
          CatalogueChange.SetTenantSettings _,
          CatalogueChange.SetRate _,
          CatalogueChange.SetConcurrency _,
          CatalogueChange.RemoveRate _ -> {}
    }
  }

  /** Reads the number at the start of a message's body. */
  static long numberOf(Bytes content) {
    ByteBuffer body = new MessageContent(content).payload().asByteBuffer();
    return body.remaining() < Long.BYTES ? 0 : body.getLong();
  }
}
