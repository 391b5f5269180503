package dev.vez.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.internal.worker.Scenario.Sent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random events through the state machine. It writes them as scenarios, which {@code .ci/run
 * clients} replays in the other languages. {@code -Dvez.traces=N} runs more of them.
 */
@Tag("ci")
final class RandomTracesTest {

  @Test
  void shouldBoundCreditAndSlotsAndSettleEachJobOnce() throws IOException {
    StringJoiner all = new StringJoiner("\n\n", "", "\n");
    for (int seed = 0; seed < Integer.getInteger("vez.traces", 300); seed++) {
      Trace trace = new Trace(seed);
      try {
        trace.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(trace.lines.toString(), e);
      }
      all.add(trace.lines.toString());
    }
    Files.writeString(Path.of("target/random-traces.txt"), all.toString());
  }

  /** Plays the broker, the timer and the handlers. */
  private static final class Trace {

    private final Random random;
    private final int concurrency;
    private final int creditMax;
    private final boolean isFast;
    private final Scenario scenario;
    private final StringJoiner lines = new StringJoiner("\n");
    private final List<String> leases = new ArrayList<>();
    private final List<String> running = new ArrayList<>();
    private final Set<String> called = new HashSet<>();
    private final Set<String> abandoned = new HashSet<>();
    private final Set<String> concluded = new HashSet<>();

    /** The kind of each lease's settlement, unless the broker has failed it. */
    private final Map<String, String> settlements = new HashMap<>();

    /** Leases that must not be settled again: their settlement is in flight or applied. */
    private final Set<String> unrepeatable = new HashSet<>();

    private String link = "connect";
    private int credit;

    Trace(int seed) {
      random = new Random(new Random(seed).nextLong());
      concurrency = Integer.parseInt(pick("1 2 5"));
      String prefetch = option(0.5, "prefetch=" + pick("0 3"));
      creditMax = concurrency + (prefetch.isEmpty() ? 256 : prefetch.endsWith("3") ? 3 : 0);
      isFast = chance(0.4);
      String header =
          "worker concurrency=" + concurrency + " reported=" + pick("0 3 256") + prefetch;
      scenario = new Scenario(header);
      lines.add("# Seed " + seed).add(header);
    }

    void run() {
      long micros = 0;
      for (int step = 0; !link.equals("end"); step++) {
        assertThat(step).as("steps until the end").isLessThan(2_000);
        String pauses =
            isFast && chance(0.98)
                ? "0 50 300 1000"
                : "0 0 1000 20000 200000 200000 1000000 3000000";
        micros += Long.parseLong(pick(pauses));
        String event = step == 200 || chance(0.002) ? "shutdown " + pick("0s 1s 20s") : nextEvent();
        List<List<Sent>> unanswered = List.copyOf(scenario.unanswered);
        String actions = scenario.step(micros + "us", event);
        if (event.startsWith("opened") || actions.contains("invalid_response")) {
          unanswered.forEach(items -> items.forEach(each -> unrepeatable.remove(each.lease())));
        }
        lines.add(micros + "us " + event + (actions.isEmpty() ? "" : " -> " + actions));
        for (String action : actions.split("; ", -1)) {
          observe(action.split(" ", -1));
        }
        scenario.names.forEach(
            (attempt, name) -> {
              if (attempt.hasBegun && called.add(name)) {
                running.add(name);
              }
            });
        assertThat(running.stream().filter(each -> !abandoned.contains(each)).count())
            .as("handlers in slots")
            .isLessThanOrEqualTo(concurrency);
      }
      assertThat(concluded).as("jobs with an outcome").isEqualTo(called);
    }

    private void observe(String[] action) {
      switch (action[0]) {
        case "connect", "disconnect", "half_close", "end" -> link = action[0];
        case "abandon" -> abandoned.add(action[1]);
        case "outcome" -> assertThat(concluded.add(action[1])).as("first outcome").isTrue();
        case "send" -> List.of(action).forEach(each -> observeSent(each.split("[=:]", -1)));
        default -> {}
      }
    }

    private void observeSent(String[] item) {
      if (item[0].equals("credit")) {
        credit += Integer.parseInt(item[1]);
        assertThat(credit).as("credit").isLessThanOrEqualTo(creditMax);
      } else if (Set.of("ack", "done", "nack", "release").contains(item[0])) {
        assertThat(unrepeatable.add(item[1])).as("first settlement of " + item[1]).isTrue();
        assertThat(settlements.put(item[1], item[0])).as("a repeat").isIn(null, item[0]);
      }
    }

    private String nextEvent() {
      double x = random.nextDouble();
      boolean isOpen = link.equals("open");
      if (link.equals("connect") && x < 0.5) {
        link = "open";
        credit = 0;
        return "opened" + option(0.3, "bytes=4096");
      } else if (!link.equals("closed") && x < (isOpen ? 0.012 : 0.55)) {
        link = "closed";
        return "closed " + (chance(0.03) ? "16" : chance(0.15) ? "5" : "14");
      } else if (x < 0.02) {
        return "step " + pick("-60s 2s 60s");
      } else if (x < 0.06) {
        return scenario.isManual ? "auto" : "manual";
      } else if (x < 0.07) {
        return "health";
      } else if (scenario.isManual && x < 0.2) {
        return "writable";
      } else if (scenario.isManual && x < 0.35 && !scenario.starting.isEmpty()) {
        return "begin " + scenario.names.get(scenario.starting.element());
      } else if (isOpen && x < 0.6) {
        return response();
      }
      return x < 0.88 && !running.isEmpty() ? handler() : "tick";
    }

    private String response() {
      StringJoiner parts = new StringJoiner(" + ").setEmptyValue("tick");
      scenario.unanswered.stream()
          .limit(random.nextInt(4))
          .forEach(each -> parts.add(answer(each)));
      double rare = isFast ? 0.03 : 0.2;
      for (int i = random.nextInt(Math.min(credit, 4) + 1); i > 0; i--, credit--) {
        String id = !leases.isEmpty() && chance(0.1) ? recentLease().split("#", -1)[0] + "#" : "m";
        leases.add(id + leases.size());
        parts.add(
            "deliver "
                + leases.getLast()
                + option(0.4, "timeout=1s")
                + option(0.3, "visibility=2s")
                + option(rare / 2, "age=" + pick("1s 6s 40s"))
                + option(rare, "attempts=1")
                + option(rare, "losses=1")
                + option(rare, "max_attempts=1")
                + option(rare, "last")
                + option(0.2, "timed")
                + option(0.5, "keep")
                + option(0.5, "type=" + pick("x y")));
      }
      return parts
          + (parts.toString().equals("tick") || leases.isEmpty()
              ? ""
              : option(0.05, "+ stop " + recentLease()));
    }

    private String answer(List<Sent> items) {
      String all = option(0.04, "all=" + pick("unavailable retryable internal invalid missing"));
      StringBuilder answer = new StringBuilder("answer" + all);
      for (Sent each : items) {
        String results =
            switch (each.kind()) {
              case "nack" -> " dead postponed dropped settled";
              case "extend", "done" -> " cancelled";
              default -> "";
            };
        String result = pick("lease_lost not_found invalid unavailable internal" + results);
        if (all.isEmpty()) {
          answer.append(option(isFast ? 0.05 : 0.3, each.lease() + "=" + result));
        }
        boolean hasFailed = !all.isEmpty() || answer.toString().matches(".*=(in|un)\\w+");
        if (hasFailed && !each.kind().equals("extend")) {
          unrepeatable.remove(each.lease());
          settlements.remove(each.lease());
        }
      }
      return answer.toString();
    }

    private String handler() {
      String job = running.get(random.nextInt(running.size()));
      if (chance(0.1)) {
        return "progress " + job + " value=" + pick("1 2 3");
      } else if (chance(0.05)) {
        String backoff = option(0.5, "backoff=" + pick("0s 10s"));
        return "limit " + job + option(0.5, "timeout=500ms") + option(0.5, "last") + backoff;
      } else if (job.hashCode() % 7 == 0 && chance(0.95)) {
        return "tick"; // It hangs.
      }
      running.remove(job);
      String verdict = "verdict=" + pick("retry_after snooze permanent pause pause_limit decline");
      return chance(isFast ? 0.95 : 0.55)
          ? "return " + job + option(0.2, "publish bytes=" + pick("0 0 0 5000 30000 60000"))
          : "fail " + job + option(0.6, verdict);
    }

    private String recentLease() {
      return leases.get(leases.size() - 1 - random.nextInt(Math.min(6, leases.size())));
    }

    private String pick(String words) {
      String[] all = words.split(" ", -1);
      return all[random.nextInt(all.length)];
    }

    private boolean chance(double probability) {
      return random.nextDouble() < probability;
    }

    private String option(double probability, String text) {
      return chance(probability) ? " " + text : "";
    }
  }
}
