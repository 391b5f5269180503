package dev.vez.cli.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The address and credentials of a PostgreSQL database. Thread-safe. */
final class DatabaseAddress {

  private static final Pattern URL =
      Pattern.compile(
          "(?:jdbc:)?postgres(?:ql)?://(?:(?<user>[^:/?]*)(?::(?<password>[^/?]*))?@)?"
              + "(?<location>[^@/?]+/[^@/?]*(?:\\?.*)?)");

  private final String jdbcUrl;

  /** The URL's parameters override these. */
  private final Properties defaults = new Properties();

  /**
   * @param url in the form of libpq or of JDBC
   * @param password for a URL without one
   * @throws IllegalArgumentException if the URL is invalid. The error never quotes the URL
   */
  DatabaseAddress(String url, @Nullable String password) {
    Matcher parts = URL.matcher(url.strip());
    if (!parts.matches() || url.matches("(?s).*%(?!\\p{XDigit}{2}).*")) {
      throw invalidUrl();
    }
    jdbcUrl = "jdbc:postgresql://" + parts.group("location");
    try {
      DriverManager.getDriver(jdbcUrl);
    } catch (SQLException _) {
      throw invalidUrl();
    }
    defaults.setProperty("ApplicationName", "vez relay");
    defaults.setProperty("socketTimeout", "30");
    // Named statements belong to a session, which PgBouncer may change after each transaction.
    defaults.setProperty("prepareThreshold", "0");
    if (password != null) {
      defaults.setProperty("password", password);
    }
    for (String name : List.of("user", "password")) {
      String encoded = parts.group(name);
      if (encoded != null) {
        defaults.setProperty(name, URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8));
      }
    }
  }

  private static IllegalArgumentException invalidUrl() {
    return new IllegalArgumentException(
        "Invalid PostgreSQL URL. Use postgres://USER:PASSWORD@HOST:PORT/DATABASE, and"
            + " percent-encode special characters");
  }

  Connection connect() throws SQLException {
    return DriverManager.getConnection(jdbcUrl, defaults);
  }

  /** Whether the error is about credentials, privileges, or a missing database, table or column. */
  static boolean isMisconfigured(SQLException failure) {
    return String.valueOf(failure.getSQLState()).matches("08004|(28|3D|42)...");
  }

  /** Returns the first line of the error, with advice. */
  static String describe(SQLException failure) {
    String text =
        "PostgreSQL: " + String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    return switch (String.valueOf(failure.getSQLState())) {
      case "42P01", "42703" -> text + ". Create the table that vez relay --print-schema prints";
      case "42501" ->
          text + ". The relay needs SELECT, UPDATE and DELETE on all rows of vez_outbox";
      default -> text;
    };
  }
}
