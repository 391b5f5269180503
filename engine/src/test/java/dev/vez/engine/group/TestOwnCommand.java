package dev.vez.engine.group;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.ports.result.Rejection;
import java.util.ArrayList;
import java.util.List;

/** An internal command that records its outcome and distinguishes its proposals. */
final class TestOwnCommand implements InternalCommand {

  private final String name;
  private final List<Object> ends = new ArrayList<>();
  private final int bytes;
  private final int messages;
  private int proposals;

  TestOwnCommand(String name) {
    this(name, 1, 0);
  }

  TestOwnCommand(String name, int bytes, int messages) {
    this.name = name;
    this.bytes = bytes;
    this.messages = messages;
  }

  @Override
  public int bytes() {
    return bytes;
  }

  @Override
  public int messages() {
    return messages;
  }

  @Override
  public Command command() {
    return new DeleteQueue(name + ++proposals);
  }

  @Override
  public void durable(CommandOutcome outcome) {
    ends.add("applied");
  }

  @Override
  public void abandoned(Rejection reason) {
    ends.add(reason);
  }

  int proposals() {
    return proposals;
  }

  /** The recorded outcomes, at most one. */
  List<Object> ends() {
    return ends;
  }
}
