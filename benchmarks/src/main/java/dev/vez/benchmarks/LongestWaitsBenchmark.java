package dev.vez.benchmarks;

import dev.vez.benchmarks.MachineUnderTest.MessageKeys;
import dev.vez.domain.queue.stats.DeliveryStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how long {@code vez top} and the web console keep the group thread busy, at most once a
 * second for each queue.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class LongestWaitsBenchmark {

  /** Number of tenants with a pending message. */
  @Param({"100", "10000", "100000"})
  int tenants;

  private MachineUnderTest machine;

  @Setup(Level.Trial)
  public void setUp() {
    machine = new MachineUnderTest();
    for (int from = 0; from < tenants; from += 100) {
      machine.publish(
          IntStream.range(from, from + 100)
              .mapToObj(tenant -> new MessageKeys("tenant-" + tenant, List.of()))
              .toList());
    }
  }

  @Benchmark
  public DeliveryStatus find() {
    return machine.longestWaiting(100);
  }
}
