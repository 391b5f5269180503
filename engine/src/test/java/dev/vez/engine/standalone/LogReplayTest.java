package dev.vez.engine.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.consensus.StoredLog;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.StateStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store begins at index 1 in term 2. */
class LogReplayTest {

  private final StateStore store = new InMemoryStateStores().open(0);
  private final List<String> losses = new ArrayList<>();

  @BeforeEach
  void applyFirstEntry() {
    replay(log -> log.visit(1, 2, entry(2)));
  }

  @Test
  void shouldSkipTheAppliedEntryAndThoseOfTheLibrary() {
    replay(
        log -> {
          log.visit(1, 2, entry(2));
          log.visit(2, 3, new byte[0]);
          log.visit(3, 3, entry(3));
        });

    assertThat(store.applied()).isEqualTo(new AppliedPosition(3, 3));
    assertThat(losses).isEmpty();
  }

  @ParameterizedTest(name = "{2}")
  @CsvSource({"3, 2, a gap", "1, 3, another entry at the applied index", "2, 1, an older term"})
  void shouldNotApplyALogThatDoesNotContinueTheStore(long index, long term, String why) {
    replay(
        log -> {
          log.visit(index, term, entry(term));
          log.visit(index + 1, 3, entry(3));
        });

    assertThat(store.applied()).as(why).isEqualTo(new AppliedPosition(1, 2));
    assertThat(losses).singleElement().asString().contains("after index 1");
  }

  @Test
  void shouldKeepTheEntriesBeforeOneThatFails() {
    replay(
        log -> {
          log.visit(2, 3, entry(3));
          log.visit(3, 3, new byte[] {-1});
          log.visit(4, 4, entry(4));
        });

    assertThat(store.applied()).isEqualTo(new AppliedPosition(2, 3));
    assertThat(losses).singleElement().asString().contains("after index 2");
  }

  private void replay(Consumer<StoredLog.Visitor> entries) {
    LogReplay.run(new FakeLog(Path.of("log"), entries), store, losses::add);
  }

  private static byte[] entry(long term) {
    return LogEntryCodec.encode(
        new Proposal(
            term,
            1,
            term,
            List.of(new BecomeLeader(GroupSettings.DEFAULT, MachineVersion.NEWEST))));
  }

  private record FakeLog(Path folder, Consumer<StoredLog.Visitor> entries) implements StoredLog {
    @Override
    public void read(long fromIndex, Visitor visitor) {
      entries.accept(visitor);
    }
  }
}
