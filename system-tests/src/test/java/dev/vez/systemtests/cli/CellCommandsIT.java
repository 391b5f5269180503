package dev.vez.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The command line with two cells, which have different API keys. */
@Tag("extended")
final class CellCommandsIT {

  private static final String KEY_OF_A = "the-key-of-cell-a-with-more-than-32-characters";
  private static final String KEY_OF_B = "the-key-of-cell-b-with-more-than-32-characters";
  private static final String KEYS = "a=%s;b=%s;c=none".formatted(KEY_OF_A, KEY_OF_B);

  @RegisterExtension static final Brokers brokers = new Brokers();

  private static String address;

  @BeforeAll
  static void start() {
    Broker a = brokers.start("auth.bootstrap_apikey=" + KEY_OF_A);
    Broker b = brokers.start("auth.bootstrap_apikey=" + KEY_OF_B);
    address =
        "a=127.0.0.1:%d;b=127.0.0.1:%d;pin:ann=a;pin:bob=b;pin:rows=a;pin:mail=b"
            .formatted(a.port(), b.port());
  }

  @Test
  void shouldSendTheCommandsOfATenantToItsCell() {
    assertThat(vez("queue create routed"))
        .containsSubsequence("Cell a:", "Created", "Cell b:", "Created");
    vez("publish routed of-ann --tenant ann");
    vez("publish routed of-bob --tenant bob");
    vez("publish routed later --tenant bob --unique-key n --delay 1h");

    assertThat(vez("--cell a queue peek routed")).contains("ann").doesNotContain("bob");
    assertThat(vez("queue peek routed --tenant bob")).contains("bob").doesNotContain("Cell");
    assertThat(vez("lookup routed n --tenant bob")).containsIgnoringCase("scheduled");
    assertThat(vez("cancel routed n --tenant bob")).contains("Cancelled");
    assertThat(vez("consume routed --count 2 --timeout 1m")).contains("of-ann", "of-bob");
  }

  @Test
  void shouldPinOnlyTenantsThatWouldLoseTheirSchedules() {
    // The producer's tenant chooses the cell, whatever a script returns.
    vez("queue create planned --on-enqueue function\ton_enqueue(msg)return{fairness_key='all'}end");
    // Both tenants are in b, and a third cell takes initech.
    vez("publish planned p --tenant acme --unique-key n --every 1h");
    vez("publish planned p --tenant initech --unique-key n --every 1h");
    String next = address + ";c=127.0.0.1:1";

    assertThat(vez("pins " + next)).isEqualTo(next + ";pin:initech=b\n");
    assertThat(run(next, "pins " + next).code()).as("while a cell is down").isOne();

    vez("--cell a publish planned copy --tenant acme --unique-key n --every 1h");
    Invocation split = run(address, "pins " + address);
    assertThat(split.out()).isEmpty();
    assertThat(split.err())
        .contains("acme belongs to b, but is in [a, b]")
        .doesNotContain("initech");
  }

  @Test
  void shouldFindAMessageInAnyCell() {
    vez("queue create found");
    String id = vez("publish found text --tenant bob").strip();

    assertThat(vez("message show found " + id)).contains(id);
  }

  @Test
  void shouldAddMembersInTheCellOfTheFollowUp() {
    vez("queue create mail");
    vez("queue create rows");
    String batch = vez("batch open mail done").strip();
    vez("batch add " + batch + " rows first");
    vez("batch close " + batch);

    assertThat(vez("consume rows --cell b --count 1 --timeout 1m")).contains("first");
    assertThat(vez("consume mail --count 1 --timeout 1m")).contains("done");
  }

  @Test
  void shouldImportIntoEachCell(@TempDir Path folder) throws Exception {
    vez("--cell a queue create imported --max-attempts 7");
    Path file = Files.writeString(folder.resolve("vez.toml"), vez("export --cell a"));

    assertThat(vez("import --yes " + file))
        .containsSubsequence("Cell a:", "already matches", "Cell b:", "Applied");
    assertThat(vez("--cell b queue list")).contains("imported");
  }

  @Test
  void shouldNameACellThatIsDownAndUseTheOthers() {
    String withDown = "c=127.0.0.1:1;" + address;

    Invocation create = run(withDown, "queue create partial");

    assertThat(create.code()).isOne();
    assertThat(create.err()).contains("failed in 1 of 3 cells", "c: ");
    assertThat(run(withDown, "publish partial hello --tenant bob").code()).isZero();
    assertThat(run(withDown, "consume partial --count 1 --timeout 1m").out()).contains("hello");
  }

  @Test
  void shouldNotReportAnEmptyQueueWhileACellIsDown() {
    vez("queue create empty");

    Invocation consume = run("c=127.0.0.1:1;" + address, "consume empty --timeout 1s");

    assertThat(consume.code()).isOne();
    assertThat(consume.err())
        .contains("Error: cell c was skipped")
        .doesNotContain("no message arrived");
    assertThat(run(address, "consume empty --timeout 1s").code()).isEqualTo(3);
  }

  @Test
  void shouldRequireAKnownCellForCommandsOfOneCell() {
    assertThat(run(address, "export").err()).contains("--cell", "[a, b]");
    assertThat(run(address, "export --cell x").err()).contains("[a, b]", "\"x\"");
  }

  private static String vez(String line) {
    Invocation result = run(address, line);
    assertThat(result.code()).as(result.err()).isZero();
    return result.out();
  }

  private static Invocation run(String cells, String line) {
    return Invocation.in(Map.of("VEZ_ADDR", cells, "VEZ_API_KEY", KEYS), line.split(" ", -1));
  }
}
