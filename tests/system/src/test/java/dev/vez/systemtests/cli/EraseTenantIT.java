package dev.vez.systemtests.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.RocksDbStateStores;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.cli.Invocation;
import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.record.RecordKey;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code vez tenant erase} on a real broker with two Raft groups. */
@Timeout(300)
final class EraseTenantIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  private Broker broker;

  @BeforeEach
  void start() {
    broker = brokers.create().withApiKey().start("groups.max=1", "audit.file=" + audit());
  }

  @Test
  void shouldLeaveNoRecordOfTheTenantInAnyGroup() throws IOException {
    output("group create billing --queues invoices");
    output("queue create jobs --max-attempts 1");
    output("queue create invoices");
    output("queue set invoices --on-enqueue on_enqueue=function(msg)return{fairness_key='all'}end");
    output("publish jobs failing --tenant acme --keep 1h");
    output("consume jobs --count 1 --nack");
    String bound = token("auth create --name bound --tenant acme --perm produce:jobs");
    String admin = token("auth create --name admin --perm admin:jobs");
    for (String tenant : List.of("acme", "acme2")) {
      output("tenant set jobs " + tenant + " --weight 2");
      output("tenant pause jobs " + tenant + " --lane import");
      for (String queue : List.of("jobs", "invoices")) {
        String rest = queue + " text --tenant " + tenant;
        output("publish " + rest + " --idempotency-key once");
        output("publish " + rest + " --unique-key nightly --every 1h");
        output("batch open " + rest);
      }
    }
    assertThat(vez(bound, "publish jobs text").code()).isZero();

    assertThat(vez(Broker.ROOT_KEY, "tenant erase acme").err())
        .contains("cannot be undone", "--yes");
    assertThat(vez(Broker.ROOT_KEY, "tenant erase default --yes").err())
        .contains("must name a tenant");
    assertThat(vez(admin, "tenant erase acme --yes").err()).contains("admin");
    assertThat(output("tenant erase acme --yes")).endsWith("results: 9. API keys: 1");

    assertThat(vez(bound, "publish jobs text").err()).contains("API key");
    assertThat(output("tenant erase acme --yes")).endsWith("results: 0. API keys: 0");
    assertThat(output("explain jobs") + output("top jobs --once")).doesNotContainPattern("acme\\b");
    assertThat(output("consume invoices --count 1")).contains("text");
    assertThat(output("lookup jobs nightly --tenant acme2")).contains("recurring");

    broker.stop();
    assertThat(Files.readString(audit())).containsPattern("EraseTenant.*\"target\":\"acme\".*OK");
    assertThat(records())
        .anyMatch(it -> it.contains("acme2"))
        .noneMatch(Pattern.compile("acme(?!2)").asPredicate());
  }

  private Path audit() {
    return brokers.folder().resolve("audit.log");
  }

  private List<String> records() {
    List<String> all = new ArrayList<>();
    RecordCodec codec = new RecordCodec();
    try (var stores =
        new RocksDbStateStores(
            broker.dataFolder().resolve("groups"),
            brokers.folder().resolve("native"),
            RocksDbOptions.withDefaults(Durability.WAL))) {
      assertThat(stores.groups()).hasSize(2);
      for (int group : stores.groups()) {
        try (var store = stores.open(group)) {
          for (RecordKey.Type type : RecordKey.Type.values()) {
            store.scan(
                type,
                it -> all.add(it.key() + new String(codec.encode(it).toByteArray(), ISO_8859_1)));
          }
        }
      }
    }
    return all;
  }

  private String token(String line) {
    return output(line + " --output json").replaceAll("(?s).*\"key\": ?\"([^\"]+)\".*", "$1");
  }

  private String output(String line) {
    return broker.vez(line).strip();
  }

  private Invocation vez(String key, String line) {
    return Invocation.in(Map.of("VEZ_ADDR", broker.url(), "VEZ_API_KEY", key), line.split(" "));
  }
}
