package dev.vez.app.config;

import static dev.vez.app.config.ValueType.choice;
import static dev.vez.app.config.ValueType.file;
import static dev.vez.app.config.ValueType.flag;
import static dev.vez.app.config.ValueType.maybe;
import static dev.vez.app.config.ValueType.secret;

import dev.vez.ports.api.RequiredRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;

/** Configuration keys for API keys. */
public final class AuthKeys {

  static final String SECTION = "auth";

  public static final ConfigKey<String> BOOTSTRAP_KEY =
      new ConfigKey<>(
          "auth.bootstrap_apikey",
          secret(1),
          "",
          "Superadmin API key for creating the first keys. Only nodes configured with this"
              + " key accept it, but setting it on any node makes all nodes require API keys. Use"
              + " at least 32 random characters: `vez auth token`.");

  public static final ConfigKey<Optional<Path>> BOOTSTRAP_KEY_FILE =
      new ConfigKey<>(
          "auth.bootstrap_apikey_file",
          maybe(file()),
          Optional.empty(),
          "File that contains the value of `auth.bootstrap_apikey`.");

  public static final ConfigKey<RequiredRole> SCRIPTS =
      new ConfigKey<>(
          "auth.scripts",
          choice(EnumSet.range(RequiredRole.ANY_ADMIN, RequiredRole.SUPERADMIN)),
          RequiredRole.ANY_ADMIN,
          "Who may change a queue's scripts: any admin of the queue, only admins of all"
              + " queues, or only superadmins. Set it on all nodes. Existing scripts keep"
              + " running.");

  public static final ConfigKey<Optional<Path>> AUDIT_FILE =
      new ConfigKey<>(
          "audit.file",
          maybe(file()),
          Optional.empty(),
          "File for the audit log: one line of JSON for each administrative call. If unset,"
              + " entries go to standard error if API keys are required.");

  public static final ConfigKey<Boolean> INSECURE =
      new ConfigKey<>(
          "server.insecure",
          flag(),
          false,
          "Whether other machines may use the broker without an API key; equivalent to `vez"
              + " server --insecure`.");

  /** Short name of the variable for the bootstrap key. */
  static final String BOOTSTRAP_VARIABLE = "VEZ_BOOTSTRAP_APIKEY";

  private AuthKeys() {}

  /** A configured [auth] section must never result in a broker without authentication. */
  static void check(ConfigValues values) {
    String where = values.whereSet(BOOTSTRAP_KEY, BOOTSTRAP_KEY_FILE);
    if (!where.isEmpty()
        && values.problems().isEmpty()
        && values.get(BOOTSTRAP_KEY).isEmpty()
        && values.get(BOOTSTRAP_KEY_FILE).isEmpty()) {
      values.problem(
          where,
          "`[auth]` needs `auth.bootstrap_apikey` or `auth.bootstrap_apikey_file`, the API key of a"
              + " superadmin");
    }
    values.get(BOOTSTRAP_KEY_FILE).ifPresent(file -> readKey(file, values));
  }

  /** Sets the bootstrap key to the content of its file. */
  private static void readKey(Path file, ConfigValues values) {
    String where = values.whereSet(BOOTSTRAP_KEY_FILE);
    String other = values.get(BOOTSTRAP_KEY);
    try {
      String key = Files.readString(file).strip();
      if (key.isEmpty() || BOOTSTRAP_KEY.type().parse(key).isEmpty()) {
        values.problem(where, file + " must contain " + BOOTSTRAP_KEY.type().expected());
      } else if (!other.isEmpty() && !other.equals(key)) {
        values.problem(
            where,
            "`auth.bootstrap_apikey` and `auth.bootstrap_apikey_file` contain different keys; set"
                + " only one of them");
      } else {
        values.setFromText(where, BOOTSTRAP_KEY.name(), key);
      }
    } catch (IOException e) {
      values.problem(where, file + " cannot be read: " + e);
    }
  }
}
