package dev.vez.engine.group;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request that records its outcome. */
final class TestRequest implements CommandRequest {

  private final String name;
  private final int bytes;
  private final Runnable onAnswered;
  private final List<Object> answers = new ArrayList<>();

  private final int messages;

  TestRequest(String name, int bytes, Runnable onAnswered) {
    this(name, bytes, onAnswered, 1);
  }

  TestRequest(String name, int bytes, Runnable onAnswered, int messages) {
    this.name = name;
    this.bytes = bytes;
    this.onAnswered = onAnswered;
    this.messages = messages;
  }

  @Override
  public Client client() {
    return new Client.Named("");
  }

  @Override
  public int messages() {
    return messages;
  }

  @Override
  public Command command() {
    return new DeleteQueue(name);
  }

  @Override
  public int bytes() {
    return bytes;
  }

  @Override
  public void answered(CommandOutcome outcome) {
    answers.add(outcome);
    onAnswered.run();
  }

  @Override
  public void refused(Rejection reason) {
    answers.add(reason);
  }

  boolean isDone() {
    return !answers.isEmpty();
  }

  boolean isAnswered() {
    return answer() instanceof CommandOutcome;
  }

  /** The only answer, or null if there is none yet. */
  @Nullable Object answer() {
    if (answers.size() > 1) {
      throw new AssertionError("Expected one answer, but got " + answers);
    }
    return answers.isEmpty() ? null : answers.getFirst();
  }
}
