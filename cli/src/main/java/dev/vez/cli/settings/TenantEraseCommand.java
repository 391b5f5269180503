package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.Confirmation;
import dev.vez.cli.support.Polling;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.EraseTenantRequest;
import dev.vez.protos.vez.v1.EraseTenantResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code vez tenant erase}. */
@Command(
    name = "erase",
    description = {
      "Permanently removes all data of a tenant from all queues.",
      "This includes running jobs, dead letters, schedules, results, settings and bound API keys."
          + " Stop the tenant's producers first. It is safe to repeat the command."
    },
    footer = {"", "Example: vez tenant erase acme"})
final class TenantEraseCommand extends BrokerCommand {

  @Parameters(
      paramLabel = "TENANT",
      description = "Tenant that producers have named or a script has chosen.")
  private String tenant = "";

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected void check() {
    confirmation.require(
        "Erase all data of tenant \"%s\" in all queues, and revoke its API keys? This cannot be undone."
            .formatted(TerminalText.of(tenant)));
  }

  @Override
  protected void run(BrokerSession session) {
    EraseTenantResponse erased = erase(session);
    print(
        erased,
        "Erased tenant \"%s\". Messages, schedules and results: %d. API keys: %d"
            .formatted(TerminalText.of(tenant), erased.getMessages(), erased.getApiKeys()));
    if (erased.getStillActive()) {
      throw new CommandFailure(
          "new messages of the tenant keep arriving; stop its producers, and repeat the command");
    }
  }

  /** Repeats the call after a leader change. The time for retries begins at the first failure. */
  private EraseTenantResponse erase(BrokerSession session) {
    var request = EraseTenantRequest.newBuilder().setTenant(tenant).setConfirm(tenant).build();
    Instant end = null;
    while (true) {
      try {
        return session.callForLong(VezAdminGrpc.getEraseTenantMethod(), request);
      } catch (CommandFailure failure) {
        end = end == null ? Instant.now().plus(session.retryTimeout()) : end;
        if (!BrokerSession.isTemporary(failure) || Instant.now().isAfter(end)) {
          throw failure;
        }
        Polling.pause();
      }
    }
  }
}
