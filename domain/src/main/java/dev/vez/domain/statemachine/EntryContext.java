package dev.vez.domain.statemachine;

import dev.vez.domain.effect.Effect;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.id.SweepId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The entry that is being applied: its index, the next ordinal, its tables and its effects. */
public final class EntryContext {

  private long index;
  private int nextOrdinal;
  private boolean isOpen;
  private final List<EntryTable<?, ?>> tables = new ArrayList<>();
  private List<Effect> effects = new ArrayList<>();

  /** Begins an entry. */
  public Start begin(long entryIndex) {
    index = entryIndex;
    nextOrdinal = 0;
    effects = new ArrayList<>();
    isOpen = true;
    return Start.INSTANCE;
  }

  /**
   * Creates a table that overlays the store in every entry.
   *
   * @param reader reads a key from the store; returns null if it is absent
   */
  public <K, V> EntryTable<K, V> table(
      Function<K, @Nullable V> reader, EntryTable.Writer<K, V> writer) {
    EntryTable<K, V> table = new EntryTable<>(this, reader, writer);
    tables.add(table);
    return table;
  }

  /** Writes the changes of all tables, in the order of their creation. */
  public void flushTables() {
    tables.forEach(EntryTable::flush);
    isOpen = false;
  }

  boolean isOpen() {
    return isOpen;
  }

  public long index() {
    return index;
  }

  /**
   * Returns the next message position. Message positions, lease IDs and ring positions share one
   * counter, so no value is used twice.
   */
  public MessagePosition nextPosition() {
    return new MessagePosition(index, nextOrdinal++);
  }

  public LeaseId nextLeaseId() {
    return new LeaseId(index, nextOrdinal++);
  }

  public RingPosition nextRingPosition() {
    return new RingPosition(index, nextOrdinal++);
  }

  public SweepId nextSweepId() {
    return new SweepId(index, nextOrdinal++);
  }

  public QueueId nextQueueId() {
    return new QueueId(index, nextOrdinal++);
  }

  public void effect(Effect effect) {
    effects.add(effect);
  }

  public List<Effect> effects() {
    return effects;
  }

  /**
   * Proves that an entry has not reached its commands. The store does not contain the changes of
   * the current entry, so steps that scan it require this proof, which no command has.
   */
  public static final class Start {
    private static final Start INSTANCE = new Start();

    private Start() {}
  }
}
