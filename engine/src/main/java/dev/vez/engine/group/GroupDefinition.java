package dev.vez.engine.group;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.statemachine.StateMachine;
import dev.vez.ports.consensus.Incarnation;
import java.util.function.Function;

/**
 * What a replica needs to know about its state machine.
 *
 * @param id the Raft group
 * @param incarnation of this replica
 * @param takeOver first command of each leader, which also gives a new group its settings
 * @param recovery creates the state machine from the content of the store
 * @param <M> type of the state machine
 */
public record GroupDefinition<M extends StateMachine>(
    GroupId id,
    Incarnation incarnation,
    BecomeLeader takeOver,
    Function<? super StateReader, ? extends M> recovery) {

  /**
   * Returns the name of one of the group's threads: {@code group-loop}, or {@code group-3-loop} in
   * group 3.
   */
  public String threadName(String task) {
    return id.isDefault() ? "group-" + task : "group-" + id.number() + "-" + task;
  }
}
