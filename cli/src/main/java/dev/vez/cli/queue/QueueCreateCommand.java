package dev.vez.cli.queue;

import dev.vez.cli.settings.ValuesCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;

/** {@code vez queue create}. */
@Command(
    name = "create",
    description = {
      "Creates a queue and its dead-letter queue, and declares their settings as an"
          + " application would.",
      "If the queue exists, the given settings replace all its declared settings, but"
          + " omitted scripts are kept. To change individual settings, use vez queue set."
    },
    footer = {
      "",
      "Examples:",
      "  vez queue create orders",
      "  vez queue create reports --tenant-concurrency 3 --require-tenant --timeout 5m"
    })
final class QueueCreateCommand extends ValuesCommand {

  @Override
  protected void run(BrokerSession session) {
    DeclareRequest.Builder request = DeclareRequest.newBuilder().setTarget(target());
    String ifExists = "Nothing changed: %s exists";
    if (hasValues()) {
      request.setSettings(given());
      ifExists = "Replaced the declared settings of %s";
    }
    String done = exists(session) ? ifExists.formatted(targetText()) : "Created " + targetText();
    SettingsView view = session.call(VezAdminGrpc.getDeclareMethod(), request.build());
    print(view, done);
    if (view.getHiddenCount() > 0) {
      note(
          "Note: overrides hide the declared %s; see vez queue show and vez queue reset"
              .formatted(String.join(", ", view.getHiddenList())));
    }
  }

  /**
   * Only affects the wording of the output. If the call fails for another reason, Declare reports
   * that reason.
   */
  private boolean exists(BrokerSession session) {
    try {
      view(session);
      return true;
    } catch (CommandFailure failure) {
      if (BrokerSession.isTemporary(failure)) {
        throw failure;
      }
      return false;
    }
  }
}
