package dev.vez.benchmarks;

import dev.vez.benchmarks.MachineUnderTest.MessageKeys;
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
 * Measures the whole life cycle of messages in the queue state machine: publish, scheduling,
 * delivery and ack. All flows stay active, so the scheduling ring contains all of them. Their
 * messages are in the cache, as after a publish. Nothing is stored.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(
    value = 1,
    jvmArgs = {"-Xms6g", "-Xmx6g", "-XX:+UseParallelGC"})
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 5, time = 3)
public class QueueMachineBenchmark {

  private static final int BATCH = 64;

  /** Number of flows with pending messages. */
  @Param({"10", "10000", "1000000"})
  int tenants;

  /** What the flows share equally. */
  @Param({"messages", "time"})
  String fairBy = "messages";

  private MachineUnderTest machine;
  private MessageKeys[] names;
  private int nextTenant;

  /** Publishes two messages per flow. */
  @Setup(Level.Trial)
  public void setUp() {
    machine = new MachineUnderTest();
    machine.fairBy(fairBy);
    names = new MessageKeys[tenants];
    for (int tenant = 0; tenant < tenants; tenant++) {
      names[tenant] = new MessageKeys("tenant-" + tenant, List.of());
    }
    for (int i = 0; i < 2 * tenants; i += BATCH) {
      machine.publish(nextBatch());
    }
    machine.attach(BATCH);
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

  private List<MessageKeys> nextBatch() {
    List<MessageKeys> batch = new ArrayList<>(BATCH);
    for (int i = 0; i < BATCH; i++) {
      batch.add(names[nextTenant]);
      nextTenant = nextTenant + 1 == tenants ? 0 : nextTenant + 1;
    }
    return batch;
  }
}
