package dev.vez.simulation.mutant;

import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.consensus.ForwardingListener;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.RunPlan;
import dev.vez.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Records the Raft logs of simulated runs with the digest after each entry, so that another release
 * can check that it applies them by the same rules. A log is a text file with one line per entry:
 * index, term, the entry in Base64, and the digest.
 */
public final class RecordedLogs {

  private static final long CACHE_BYTES = 1 << 20;

  private RecordedLogs() {}

  /** Takes a folder and a number of runs, and writes a file for each run and Raft group. */
  public static void main(String[] args) throws IOException {
    List<RunPlan> plans =
        LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(RunPlan::of)
            .filter(plan -> !plan.scenario().isUpgraded() && plan.scenario().copyAfterMillis() == 0)
            .limit(Long.parseLong(args[1]))
            .toList();
    for (RunPlan plan : plans) {
      Map<Integer, NavigableMap<Long, String>> logs = new TreeMap<>();
      var _ =
          Simulation.run(
              plan.with(
                  Wrappers.consensus(
                      (group, number) ->
                          recording(group, logs.computeIfAbsent(number, _ -> new TreeMap<>())))));
      for (var log : logs.entrySet()) {
        Files.write(
            Path.of(args[0], "seed-" + plan.seed() + "-group-" + log.getKey()),
            replay(log.getValue().values()));
      }
    }
  }

  /**
   * Applies a log to an empty store, and returns its lines with the encoding and the digests of
   * this release.
   */
  public static List<String> replay(Collection<String> log) {
    List<String> replayed = new ArrayList<>();
    try (InMemoryStateStores stores = new InMemoryStateStores();
        StateStore store = stores.open(0)) {
      QueueStateMachine machine = QueueStateMachine.recover(store, CACHE_BYTES);
      for (String line : log) {
        String[] fields = line.split(" ", -1);
        long index = Long.parseLong(fields[0]);
        long term = Long.parseLong(fields[1]);
        Proposal proposal = LogEntryCodec.decode(Base64.getDecoder().decode(fields[2]));
        store.write(
            new StoreWrite(
                new AppliedPosition(index, term),
                machine.apply(new LogEntry(index, term, proposal)).mutations()));
        store.sync();
        replayed.add(line(index, term, LogEntryCodec.encode(proposal)) + " " + machine.digest());
      }
    }
    return replayed;
  }

  private static String line(long index, long term, byte[] entry) {
    return index + " " + term + " " + Base64.getEncoder().encodeToString(entry);
  }

  private static ReplicatedLog recording(ReplicatedLog log, NavigableMap<Long, String> lines) {
    return Wrappers.listening(
        log,
        listener ->
            new ForwardingListener(listener) {
              @Override
              public void onCommitted(long index, long term, byte[] entry) {
                if (!log.isDurableOnCommit()) {
                  // A standalone node loses unsynced entries in a crash.
                  lines.tailMap(index).clear();
                }
                lines.put(index, line(index, term, entry));
                super.onCommitted(index, term, entry);
              }
            });
  }
}
