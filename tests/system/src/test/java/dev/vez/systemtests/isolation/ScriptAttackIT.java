package dev.vez.systemtests.isolation;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Scripts with operations that cost far more than a normal instruction. Each must be stopped by its
 * limits, without an effect on the broker and its other clients.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
final class ScriptAttackIT {

  private static final String QUEUE = "attacked";

  /** Runs of each script, on all script threads together. */
  private static final int RUNS = 8;

  private static final String MEMORY = "used more than the 1048576 bytes";

  private static final String TIME = "1000000 steps";

  /** Scripts by the limit that stops them. */
  private static final Map<String, List<String>> ATTACKS =
      Map.of(
          // Error values, messages and strings that stay in memory.
          MEMORY,
          List.of(
              "local s, t = ('x'):rep(500000), {} for i = 1, 100000 do"
                  + " local _, e = pcall(function() error(s) end) t[i] = e end",
              "local s, t = ('x'):rep(200000), {} for i = 1, 1e9 do"
                  + " local _, e = xpcall(function() error(s, 1) end, function(e) return e end)"
                  + " t[i] = e end",
              "local s, t = ('x'):rep(200000), {} for i = 1, 1e9 do"
                  + " local _, e = pcall(function() local _, e = pcall(error, s) error(e) end)"
                  + " t[i] = e end",
              "local t = {} for i = 1, 1e9 do local _, e = pcall(function()"
                  + " local VERY_LONG_NAME VERY_LONG_NAME() end) t[i] = e end",
              "local t = {} for i = 1, 1e9 do t[i] = string.format('') end"),
          // Strings that are read, hashed, compared or copied repeatedly.
          TIME,
          List.of(
              "local k, t = ('x'):rep(400000) .. 'HASH_ZERO', { a = 1 }"
                  + " while true do local v = t[k] end",
              "local s = 'VERY_LONG_NAME' while true do pcall(error, s) end",
              "local s = 'VERY_LONG_NAME' while true do pcall(assert, false, s) end",
              "local s = '[' .. ('b'):rep(100000) while true do pcall(string.match, 'a', s) end",
              "local function f(...) while true do print(...) end end f(table.unpack({}, 1, 7000))",
              "local function f(n) while n == 0 do vez.get('\\255') end return 1 + f(n - 1) end"
                  + " f(150)"));

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldEndScriptsAtTheirLimitsWhileOthersKeepWorking() {
    Broker broker = brokers.start();
    try (Bystander bystander = Bystander.start(broker)) {
      attack(broker);

      bystander.assertWorking();
    }
  }

  @Test
  @Tag("timing")
  void shouldEndScriptsAtTheirLimitsWithoutAnybodyNoticing() {
    Broker broker = brokers.create().asProcess("-Xmx256m").start();
    try (Bystander bystander = Bystander.start(broker)) {
      attack(broker);

      bystander.assertServed();
      assertThat(broker.isUp()).isTrue();
      assertThat(broker.process().output()).doesNotContain("OutOfMemoryError");
    }
  }

  @Test
  @Tag("clusters")
  void shouldNotMakeAClusterChangeItsLeaders() {
    // A node must lose its leadership only if it exits or hangs, not if it waits for a busy CPU.
    Cluster cluster =
        brokers.cluster(3).asProcesses().with("cluster.election_timeout_ms=5000").start();
    long term = term(cluster);

    attack(cluster.node(1));

    assertThat(term(cluster)).isEqualTo(term);
    assertThat(cluster.nodes()).allMatch(Broker::isUp);
  }

  /** Runs all scripts several times, and checks which limit stops them. */
  private static void attack(Broker broker) {
    Map<String, String> limits = new LinkedHashMap<>();
    ATTACKS.forEach((limit, bodies) -> bodies.forEach(body -> limits.put(body, limit)));
    List<String> bodies = List.copyOf(limits.keySet());
    StringBuilder script = new StringBuilder("local attacks = {}\n");
    bodies.forEach(
        body -> script.append("attacks[#attacks + 1] = function() ").append(body).append(" end\n"));
    script.append("function on_enqueue(msg) attacks[tonumber(msg.headers.number)]() end");
    String source =
        script
            .toString()
            .replace("VERY_LONG_NAME", "n".repeat(9_000))
            .replace("HASH_ZERO", hashZero(400_000));

    try (TestClient client =
        TestClient.of(broker.address(), broker.options().withTimeout(Duration.ofMinutes(3)))) {
      client.createQueue(NewQueue.named(QUEUE).withOnEnqueue(source)).toCompletableFuture().join();
      Map<Integer, List<CompletableFuture<String>>> runs =
          IntStream.rangeClosed(1, bodies.size())
              .boxed()
              .collect(toMap(number -> number, number -> run(client, number)));
      runs.forEach(
          (number, reasons) -> {
            String body = bodies.get(number - 1);
            assertThat(reasons)
                .as(body)
                .allSatisfy(reason -> assertThat(reason.join()).contains(limits.get(body)));
          });
    }
  }

  /** Returns the reasons why the broker rejects messages that run a script. */
  private static List<CompletableFuture<String>> run(TestClient client, int number) {
    Map<String, String> headers = Map.of("number", Integer.toString(number));
    return IntStream.range(0, RUNS)
        .mapToObj(
            _ ->
                client
                    .enqueue(QUEUE, headers, ByteString.EMPTY)
                    .handle((id, failure) -> failure == null ? "accepted" : "" + failure)
                    .toCompletableFuture())
        .toList();
  }

  /** Each leader change starts a new term. */
  private static long term(Cluster cluster) {
    return cluster.statusAt(cluster.node(1)).orElseThrow().getGroup().getTerm();
  }

  /**
   * Suffix for a string of {@code x} that gives it the Java hash code 0, as a Lua string literal.
   */
  private static String hashZero(int length) {
    int digits = 7;
    int smallest = 40;
    int hash = 1;
    for (int i = 0; i < length; i++) {
      hash = 31 * hash + 'x';
    }
    int offset = 0;
    for (int i = 0; i < digits; i++) {
      hash *= 31;
      offset = offset * 31 + smallest;
    }
    long rest = Integer.toUnsignedLong(-hash - offset);
    StringBuilder end = new StringBuilder();
    for (int i = 0; i < digits; i++) {
      end.insert(0, "\\%03d".formatted(smallest + rest % 31));
      rest /= 31;
    }
    return end.toString();
  }
}
