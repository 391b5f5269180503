package dev.vez.systemtests.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.vez.client.Message;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;

/** An application for {@link OutboxCampaignIT}, which describes its protocol. */
final class JavaShop {

  private JavaShop() {}

  static void main(String[] args) throws IOException, InterruptedException, SQLException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    Connection database = connect(args[0]);
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] range = line.split(" ", 2);
      for (int number = Integer.parseInt(range[0]); number < Integer.parseInt(range[1]); number++) {
        try {
          beginOrder(database, "java-" + number % 5, number);
          Postgres.sql(database, number % 3 == 0 ? "ROLLBACK" : "COMMIT");
        } catch (IllegalStateException crashed) {
          database.close();
          database = connect(args[0]);
        }
      }
      System.out.println("done");
    }
  }

  /** Begins a transaction, and inserts an order and its job. */
  static void beginOrder(Connection database, String tenant, int number) {
    Postgres.sql(database, "BEGIN");
    Postgres.sql(database, "INSERT INTO orders VALUES (?, ?)", tenant, number);
    Postgres.insert(database, Message.of("orders", "" + number).tenant(tenant).lane("web"));
  }

  private static Connection connect(String url) throws InterruptedException {
    while (true) {
      try {
        return DriverManager.getConnection(url);
      } catch (SQLException recovering) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
  }
}
