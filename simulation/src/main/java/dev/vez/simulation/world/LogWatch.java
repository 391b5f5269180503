package dev.vez.simulation.world;

import dev.vez.domain.command.Command;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.storage.RecordImage;
import java.util.List;
import java.util.TreeMap;

/**
 * Reads the log before the nodes do, so that the expected effects of an entry are known
 * independently of the nodes. Each entry is read and reported once.
 */
final class LogWatch {

  /** Index of the last entry that was reported. */
  private long reportedIndex;

  /** The commands of later entries. */
  private final TreeMap<Long, List<Command>> commands = new TreeMap<>();

  private MessageLedger ledger = new MessageLedger(new RecordImage());
  private ScheduleLedger schedules = new ScheduleLedger(new RecordImage());
  private CatalogueReading catalogue = new CatalogueReading(new RecordImage());

  private final ErasureRules erasures = new ErasureRules();

  /** A standalone node opened its store. Entries above {@code index} are lost. */
  void reopened(long index, RecordImage whole) {
    RecordImage image = erasures.reopened(whole);
    reportedIndex = index;
    commands.clear();
    ledger = new MessageLedger(image);
    schedules = new ScheduleLedger(image);
    catalogue = new CatalogueReading(image);
  }

  /** An entry is about to be delivered to a node. */
  void committed(long index, long term, byte[] entry) {
    if (index > reportedIndex && !commands.containsKey(index)) {
      Proposal proposal = LogEntryCodec.decode(entry);
      commands.put(index, proposal.expectedTerm() == term ? proposal.commands() : List.of());
    }
  }

  /** Whether no node has written this entry yet. */
  boolean isNew(long index) {
    return index > reportedIndex;
  }

  /** Returns true for the first node that writes this entry, and false for all others. */
  boolean isFirst(long index) {
    if (!isNew(index)) {
      return false;
    }
    reportedIndex = index;
    commands.headMap(index, false).clear();
    return true;
  }

  /** Returns the commands of an entry. */
  List<Command> commands(long index) {
    List<Command> ofEntry = commands.remove(index);
    return ofEntry == null ? List.of() : ofEntry;
  }

  /** Returns the positions of the messages after the last reported entry. */
  MessageLedger ledger() {
    return ledger;
  }

  /** Returns the queues and their settings after the last reported entry. */
  CatalogueReading catalogue() {
    return catalogue;
  }

  ErasureRules erasures() {
    return erasures;
  }

  /** Returns the schedules after the last reported entry. */
  ScheduleLedger schedules() {
    return schedules;
  }
}
