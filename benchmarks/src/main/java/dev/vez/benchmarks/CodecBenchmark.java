package dev.vez.benchmarks;

import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures encoding and decoding a log entry with 64 messages of 1 KiB, each with a shared limit.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 5, time = 3)
public class CodecBenchmark {

  private static final int BATCH = 64;

  private final Proposal proposal = proposal();
  private final byte[] entry = LogEntryCodec.encode(proposal);

  /** Encodes an entry, as a leader does. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public byte[] encode() {
    return LogEntryCodec.encode(proposal);
  }

  /** Decodes an entry, as every node of a cluster does. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public Proposal decode() {
    return LogEntryCodec.decode(entry);
  }

  private static Proposal proposal() {
    Bytes payload = Bytes.wrap(new byte[1_024]);
    List<NewMessage> messages = new ArrayList<>(BATCH);
    for (int i = 0; i < BATCH; i++) {
      messages.add(
          new NewMessage(
              new MessageId(i, i), "tenant-" + i, 1, List.of("region-" + i % 4), 0, payload));
    }
    return new Proposal(1, 1, 1_000_000, List.of(new PublishMessages(new QueueId(1, 0), messages)));
  }
}
