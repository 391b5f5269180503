package dev.vez.cli;

/** Entry point of {@code ./vez}, for the server and all other commands. */
public final class Vez {

  private Vez() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] args) {
    VezCommand.main(args);
  }
}
