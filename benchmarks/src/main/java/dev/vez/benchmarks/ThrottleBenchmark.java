package dev.vez.benchmarks;

import dev.vez.benchmarks.MachineUnderTest.MessageKeys;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the cost of token buckets for flows that are not throttled. 50,000 active flows have one
 * shared limit each. With buckets, every message takes a token from its flow's bucket, and another
 * 50,000 flows with pending messages are throttled.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(
    value = 1,
    jvmArgs = {"-Xms6g", "-Xmx6g", "-XX:+UseParallelGC"})
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 5, time = 3)
public class ThrottleBenchmark {

  private static final int BATCH = 64;
  private static final int SERVED = 50_000;
  private static final long MICROS = 1_000_000;

  /** Number of token buckets: none, or one per active flow and one per throttled flow. */
  @Param({"0", "100000"})
  int buckets;

  private MachineUnderTest machine;
  private MessageKeys[] served;
  private int nextTenant;

  /**
   * Publishes two messages per flow, and delivers until the buckets of the throttled flows are
   * empty.
   */
  @Setup(Level.Trial)
  public void setUp() {
    machine = new MachineUnderTest();
    served = tenants("served-", SERVED);
    MessageKeys[] blocked = tenants("blocked-", Math.max(buckets - SERVED, 0));
    if (buckets > 0) {
      setBuckets(served, 1_000 * MICROS, 1_000 * MICROS);
      setBuckets(blocked, 1, MICROS);
    }
    for (int round = 0; round < 2; round++) {
      for (MessageKeys tenant : blocked) {
        machine.publish(List.of(tenant));
      }
      for (int i = 0; i < SERVED; i += BATCH) {
        machine.publish(nextBatch());
      }
    }
    machine.attach(BATCH);
    // Each throttled flow uses the only token of its bucket, and is throttled from then on.
    for (int i = 0; i < 2 * buckets + SERVED; i += BATCH) {
      machine.turnOver(nextBatch());
    }
  }

  /**
   * Applies one entry with 64 acks, 64 publishes and credit for 64 messages, which causes 64
   * deliveries.
   */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public int deliver() {
    int delivered = machine.turnOver(nextBatch());
    if (delivered != BATCH) {
      throw new IllegalStateException("Expected 64 deliveries, but got " + delivered);
    }
    return delivered;
  }

  private void setBuckets(MessageKeys[] tenants, long rateMicros, long burstMicros) {
    for (MessageKeys tenant : tenants) {
      machine.declare(
          Target.ofLimit(tenant.throttle().getFirst()),
          Settings.of(Setting.RATE, rateMicros).with(Setting.BURST, burstMicros));
    }
  }

  private static MessageKeys[] tenants(String prefix, int count) {
    MessageKeys[] tenants = new MessageKeys[count];
    for (int i = 0; i < count; i++) {
      tenants[i] = new MessageKeys(prefix + i, List.of("rate-" + prefix + i));
    }
    return tenants;
  }

  private List<MessageKeys> nextBatch() {
    List<MessageKeys> batch = new ArrayList<>(BATCH);
    for (int i = 0; i < BATCH; i++) {
      batch.add(served[nextTenant]);
      nextTenant = nextTenant + 1 == SERVED ? 0 : nextTenant + 1;
    }
    return batch;
  }
}
