package dev.vez.cli.cluster;

import com.google.protobuf.StringValue;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.Route;
import dev.vez.cli.support.TerminalText;
import dev.vez.client.Cells;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez pins}. */
@Command(
    name = "pins",
    description = {
      "Prints a new address of cells, with a pin for each tenant that would otherwise move away from its schedules, batches, or scheduled messages that have a key.",
      "Reads all cells of the current address. Fails if a tenant has such messages in several cells."
    },
    footer = {"", "Example: vez pins 'a=a1:5555;b=b1:5555;c=c1:5555'"})
public final class PinsCommand extends BrokerCommand {

  private static final List<MessageState> LONG_LIVED =
      List.of(
          MessageState.MESSAGE_STATE_RECURRING,
          MessageState.MESSAGE_STATE_WAITING_FOR_BATCH,
          MessageState.MESSAGE_STATE_SCHEDULED);

  @Parameters(paramLabel = "ADDRESS", description = "The new address, with its existing pins.")
  private String address = "";

  @Override
  protected Route route() {
    return Route.Scope.TOGETHER;
  }

  @Override
  protected void run(BrokerSession session) {
    if (session.cell().isEmpty()) {
      throw usageError("the current address must name its cell, as in --addr a=" + session.place());
    }
    runTogether(List.of(session), List.of());
  }

  @Override
  protected void runTogether(List<BrokerSession> sessions, List<CommandFailure> unreachable) {
    Cells next = parse(address);
    Map<String, List<String>> cellsByKey = new TreeMap<>();
    for (BrokerSession session : sessions) {
      for (String key : routingKeys(session)) {
        cellsByKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(session.cell());
      }
    }
    StringJoiner pinned = new StringJoiner(";").add(address);
    StringBuilder stranded = new StringBuilder();
    cellsByKey.forEach(
        (key, cells) -> {
          String home = next.cellOf("", key);
          if (cells.size() > 1 || !next.names().containsAll(cells)) {
            stranded.append(
                "\n  %s belongs to %s, but is in %s".formatted(TerminalText.of(key), home, cells));
          } else if (!cells.contains(home)) {
            pinned.add(
                "pin:"
                    + URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20")
                    + "="
                    + cells.getFirst());
          }
        });
    if (!stranded.isEmpty()) {
      throw new CommandFailure(
          "no pin can keep all messages of these tenants reachable. List them with vez queue peek, and cancel the stray ones with vez cancel --cell:"
              + stranded);
    }
    var _ = parse(pinned.toString()); // Rejects an existing pin that contradicts a new one.
    print(StringValue.of(pinned.toString()), pinned.toString());
  }

  private Cells parse(String text) {
    try {
      return Cells.parse(text);
    } catch (IllegalArgumentException invalid) {
      throw usageError(String.valueOf(invalid.getMessage()));
    }
  }

  /** Returns the tenants with long-lived messages, and the queue for messages without a tenant. */
  private static Set<String> routingKeys(BrokerSession session) {
    Set<String> keys = new HashSet<>();
    for (QueueInfo queue :
        session
            .call(VezAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
            .getQueuesList()) {
      for (MessageState state : LONG_LIVED) {
        session
            .peek(PeekMessagesRequest.newBuilder().setQueue(queue.getName()).setState(state))
            .filter(each -> !each.getUniqueKey().isEmpty())
            .map(PeekedMessage::getKeyTenant)
            .forEach(tenant -> keys.add(tenant.isEmpty() ? queue.getName() : tenant));
      }
    }
    return keys;
  }
}
