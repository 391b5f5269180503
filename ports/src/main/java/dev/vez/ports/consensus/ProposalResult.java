package dev.vez.ports.consensus;

/** Outcome of a proposal. */
public sealed interface ProposalResult {

  /**
   * The entry is committed.
   *
   * @param index its log index
   * @param term the term that the log assigned to it; if it is not the expected term, the entry has
   *     no effect
   */
  record Committed(long index, long term) implements ProposalResult {}

  /** This node is not the leader. The entry was not appended. */
  record NotLeader() implements ProposalResult {}

  /**
   * The outcome is unknown. The entry may still be committed.
   *
   * @param why for the log
   */
  record Unknown(String why) implements ProposalResult {}
}
