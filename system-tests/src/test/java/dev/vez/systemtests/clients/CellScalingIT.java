package dev.vez.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Cells;
import dev.vez.client.ClientOptions;
import dev.vez.client.Message;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Measures one, two and four cells, whose bottleneck is a costly script. CPU quotas stand in for a
 * machine for each cell. They need root and cgroup v1; otherwise, the test compares the brokers'
 * CPU time per message.
 */
@Tag("timing")
@Timeout(600)
final class CellScalingIT {

  private static final Path CGROUPS = Path.of("/sys/fs/cgroup/cpu");
  private static final Duration ROUND = Duration.ofSeconds(Long.getLong("vez.cells.seconds", 30));
  private static final int CALLERS_PER_CELL = 32;
  private static final int TENANTS = 10_000;

  /** 15 % of a core, in microseconds of each 100 ms. */
  private static final String QUOTA = "15000";

  private static final String SCRIPT =
      """
      function on_enqueue(msg)
        local sum = 0
        for i = 1, 100000 do sum = sum + i % 7 end
        return { fairness_key = msg.tenant }
      end
      """;

  private record Result(double perSecond, double cpuMillisPerMessage) {}

  @RegisterExtension final Brokers brokers = new Brokers();

  private final List<Broker> started = new ArrayList<>();
  private final List<Path> groups = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    started.forEach(Broker::close);
    for (Path group : groups) {
      Files.delete(group);
    }
  }

  @Test
  void shouldAcceptMoreWithEachCell() throws IOException {
    for (int i = 0; i < 4; i++) {
      started.add(brokers.create().asProcess().start());
    }
    var _ = measure(4); // Java compiles the code.
    boolean hasQuotas = Files.isWritable(CGROUPS.resolve("cpu.cfs_quota_us"));
    if (hasQuotas) {
      for (Broker broker : started) {
        Path group = Files.createDirectory(CGROUPS.resolve("vez-cell-" + broker.process().pid()));
        groups.add(group);
        Files.writeString(group.resolve("cpu.cfs_quota_us"), QUOTA);
        Files.writeString(group.resolve("cgroup.procs"), Long.toString(broker.process().pid()));
      }
    }

    Result one = measure(1);
    Result two = measure(2);
    Result four = measure(4);

    System.out.printf("Quotas: %s; 1, 2 and 4 cells: %s, %s, %s%n", hasQuotas, one, two, four);
    if (hasQuotas) {
      assertThat(two.perSecond() / one.perSecond()).isGreaterThan(1.6);
      assertThat(four.perSecond() / one.perSecond()).isGreaterThan(3.2);
    } else {
      assertThat(four.cpuMillisPerMessage() / one.cpuMillisPerMessage()).isLessThan(4 / 3.2);
    }
  }

  private Result measure(int cells) {
    String address =
        IntStream.range(0, cells)
            .mapToObj(i -> "cell-" + i + "=" + started.get(i).address())
            .collect(Collectors.joining(";"));
    try (VezClient client = VezClient.of(Cells.parse(address), ClientOptions.DEFAULT)) {
      client.declareQueue("costly", Settings.of().onEnqueue(SCRIPT));
      AtomicBoolean isOver = new AtomicBoolean();
      AtomicLong sent = new AtomicLong();
      Runnable caller =
          () -> {
            while (!isOver.get()) {
              client.publish(
                  Message.of("costly", "job").tenant("t" + sent.getAndIncrement() % TENANTS));
            }
          };
      List<CompletableFuture<Void>> callers =
          IntStream.range(0, CALLERS_PER_CELL * cells)
              .mapToObj(_ -> CompletableFuture.runAsync(caller, Thread::startVirtualThread))
              .toList();
      Elapse.of(Duration.ofSeconds(2));
      // A caller sends its next message when the last one is accepted.
      long messages = -sent.get();
      long cpuMillis = -cpuMillis(cells);
      long nanos = -System.nanoTime();
      Elapse.of(ROUND);
      messages += sent.get();
      cpuMillis += cpuMillis(cells);
      nanos += System.nanoTime();
      isOver.set(true);
      callers.forEach(CompletableFuture::join);
      return new Result(messages * 1e9 / nanos, (double) cpuMillis / messages);
    }
  }

  private long cpuMillis(int cells) {
    return started.stream()
        .limit(cells)
        .map(broker -> ProcessHandle.of(broker.process().pid()).orElseThrow().info())
        .mapToLong(info -> info.totalCpuDuration().orElseThrow().toMillis())
        .sum();
  }
}
