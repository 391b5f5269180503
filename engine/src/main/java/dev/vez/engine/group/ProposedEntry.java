package dev.vez.engine.group;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.ports.result.Rejection;
import java.util.List;

/**
 * A proposed entry, with the commands and requests that wait for it.
 *
 * @param sequence its number within the term
 * @param internalCommands internal commands, which come first in the entry
 * @param requests the requests, which follow them
 */
record ProposedEntry(
    long sequence, List<InternalCommand> internalCommands, List<CommandRequest> requests) {

  /** The rejection of proposed requests when the replica fails. */
  static final Rejection FAILED = new Rejection.OutcomeUnknown("the replica has failed");

  /**
   * Reports the outcomes to the internal commands, when the entry is applied.
   *
   * @throws IllegalStateException if the number of outcomes differs from the number of commands
   */
  void applied(List<CommandOutcome> outcomes) {
    if (outcomes.size() != size()) {
      throw new IllegalStateException(
          "Expected " + size() + " outcomes, but got " + outcomes.size());
    }
    for (int i = 0; i < internalCommands.size(); i++) {
      internalCommands.get(i).applied(outcomes.get(i));
    }
  }

  /** Answers everything, when the entry is durable. */
  void answer(List<CommandOutcome> outcomes) {
    int own = internalCommands.size();
    int all = size();
    int answered = 0;
    try {
      while (answered < all) {
        int next = answered++;
        if (next < own) {
          internalCommands.get(next).durable(outcomes.get(next));
        } else {
          requests.get(next - own).answered(outcomes.get(next));
        }
      }
    } catch (Throwable broken) {
      // The exception stops the group, so the rest must be rejected here.
      part(sequence, answered, all).refuse(FAILED);
      throw broken;
    }
  }

  /** Cost of the requests; see {@link CommandRequest#work}. */
  long work() {
    long work = 0;
    for (CommandRequest request : requests) {
      work += request.work();
    }
    return work;
  }

  /** Number of messages in the requests. */
  long messages() {
    long messages = 0;
    for (CommandRequest request : requests) {
      messages += request.messages();
    }
    return messages;
  }

  /** Number of commands. */
  int size() {
    return internalCommands.size() + requests.size();
  }

  /** Returns an entry with some of the commands, in the same order. */
  ProposedEntry part(long newSequence, int from, int to) {
    int own = internalCommands.size();
    return new ProposedEntry(
        newSequence,
        internalCommands.subList(Math.min(from, own), Math.min(to, own)),
        requests.subList(Math.max(0, from - own), Math.max(0, to - own)));
  }

  /** Rejects all requests and abandons all internal commands. */
  void refuse(Rejection reason) {
    rejectRequests(reason);
    abandonInternalCommands(reason);
  }

  void rejectRequests(Rejection reason) {
    requests.forEach(request -> request.refused(reason));
  }

  void abandonInternalCommands(Rejection reason) {
    internalCommands.forEach(command -> command.abandoned(reason));
  }
}
