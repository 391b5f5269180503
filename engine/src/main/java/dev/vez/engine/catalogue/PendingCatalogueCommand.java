package dev.vez.engine.catalogue;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.limit.Client;
import java.util.function.BiConsumer;

/**
 * A request that changes the catalogue, with its pending result.
 *
 * @param <T> type of the result
 */
public final class PendingCatalogueCommand<T> extends PendingRequest<T> {

  private final Command command;
  private final int bytes;
  private final boolean isOfNode;
  private final BiConsumer<PendingCatalogueCommand<T>, CommandOutcome> onAnswered;

  /**
   * Creates a client request, without submitting it.
   *
   * @param textBytes bytes of the texts in the command
   * @param onAnswered completes the request, now or later
   */
  public PendingCatalogueCommand(
      Command command,
      int textBytes,
      BiConsumer<PendingCatalogueCommand<T>, CommandOutcome> onAnswered) {
    this(command, textBytes, /* isOfNode= */ false, onAnswered);
  }

  /**
   * Creates a request from a client or a node, without submitting it.
   *
   * @param isOfNode whether a node needs the request to serve clients; if so, it does not compete
   *     with client requests
   */
  public PendingCatalogueCommand(
      Command command,
      int textBytes,
      boolean isOfNode,
      BiConsumer<PendingCatalogueCommand<T>, CommandOutcome> onAnswered) {
    this.command = command;
    this.bytes = COMMAND_BYTES + textBytes;
    this.isOfNode = isOfNode;
    this.onAnswered = onAnswered;
  }

  /** Catalogue changes from all clients keep their order. */
  @Override
  public Client client() {
    return isOfNode ? Client.OfCatalogue.NODES : Client.OfCatalogue.ADMINISTRATORS;
  }

  @Override
  public Command command() {
    return command;
  }

  @Override
  public int bytes() {
    return bytes;
  }

  @Override
  public void answered(CommandOutcome outcome) {
    onAnswered.accept(this, outcome);
  }
}
