package dev.vez.cli.auth;

import dev.vez.app.runtime.SecureRandomSource;
import dev.vez.cli.support.BaseCommand;
import dev.vez.engine.access.ApiKeyFactory;
import picocli.CommandLine.Command;

/** {@code vez auth token}. */
@Command(
    name = "token",
    description = "Prints a new random key for auth.bootstrap_apikey. Does not contact a broker.",
    footer = {"", "Example:", "  VEZ_BOOTSTRAP_APIKEY=$(vez auth token) vez server"})
final class AuthTokenCommand extends BaseCommand {

  @Override
  public Integer call() {
    out().println(ApiKeyFactory.newToken(new SecureRandomSource()));
    return 0;
  }
}
