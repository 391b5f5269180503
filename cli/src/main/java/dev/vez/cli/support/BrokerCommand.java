package dev.vez.cli.support;

import com.google.protobuf.Message;
import dev.vez.client.Cells;
import dev.vez.client.ClientOptions;
import dev.vez.client.VezException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** Base class of all commands that call a broker. */
public abstract class BrokerCommand extends BaseCommand {

  /** Read by {@link BrokerOptions#of}. */
  @Mixin @Nullable BrokerOptions broker;

  /** Runs the command. */
  protected abstract void run(BrokerSession session);

  /**
   * Runs a command whose route is {@link Route.Scope#CONSUMED} or {@link Route.Scope#TOGETHER}.
   *
   * @param unreachable the errors of the cells that have no session
   */
  protected void runTogether(List<BrokerSession> sessions, List<CommandFailure> unreachable) {
    sessions.forEach(this::run);
  }

  /** Where the command runs if there are several cells. Called after {@link #check}. */
  protected Route route() {
    return Route.Scope.CHOSEN;
  }

  @Override
  public final Integer call() {
    check();
    BrokerOptions options = BrokerOptions.of(spec());
    List<String> cells = withSources(() -> choose(options.cells(), options.cell()));
    ClientOptions client = withSources(options::client);
    if (cells.size() == 1) {
      try (BrokerSession session = connect(cells.getFirst(), client)) {
        run(session);
      }
    } else if (route() == Route.Scope.CONSUMED || route() == Route.Scope.TOGETHER) {
      runInReachable(cells, client);
    } else {
      runInEach(cells, client);
    }
    return 0;
  }

  private List<String> choose(Cells cells, @Nullable String chosen) {
    if (chosen != null) {
      var _ = cells.nodes(chosen); // Rejects an unknown name.
      return List.of(chosen);
    }
    if (cells.names().size() == 1) {
      return cells.names();
    }
    return switch (route()) {
      case Route.Home(String queue, String tenant) -> List.of(cells.cellOf(queue, tenant));
      case Route.Scope.ALL, Route.Scope.FIRST_SUCCESS, Route.Scope.TOGETHER -> cells.names();
      case Route.Scope.CONSUMED -> cells.consumed();
      case Route.Scope.CHOSEN ->
          throw new IllegalArgumentException(
              "This command runs in a single cell. Add --cell with one of " + cells.names());
    };
  }

  private void runInEach(List<String> cells, ClientOptions client) {
    Map<String, CommandFailure> failures = new LinkedHashMap<>();
    for (String cell : cells) {
      try (BrokerSession session = connect(cell, client)) {
        if (route() == Route.Scope.FIRST_SUCCESS) {
          run(session);
          return;
        }
        (format() == OutputFormat.JSON ? err() : out()).println("Cell " + cell + ":");
        run(session);
      } catch (CommandFailure failure) {
        failures.put(cell, failure);
      }
    }
    if (!failures.isEmpty()) {
      throw new CommandFailure(
          failures.entrySet().stream()
              .map(each -> "\n  " + each.getKey() + ": " + each.getValue().getMessage())
              .collect(
                  Collectors.joining(
                      "",
                      "failed in %d of %d cells:".formatted(failures.size(), cells.size()),
                      "")),
          failures.values().iterator().next().exitCode());
    }
  }

  private void runInReachable(List<String> cells, ClientOptions client) {
    List<BrokerSession> sessions = new ArrayList<>();
    List<CommandFailure> unreachable = new ArrayList<>();
    try {
      for (String cell : cells) {
        try {
          sessions.add(connect(cell, client));
        } catch (CommandFailure failure) {
          if (route() == Route.Scope.TOGETHER) {
            throw failure;
          }
          note("Warning: continuing without cell " + cell + ": " + failure.getMessage());
          unreachable.add(
              new CommandFailure("cell " + cell + " was skipped: " + failure.getMessage()));
        }
      }
      if (sessions.isEmpty()) {
        throw new CommandFailure("no cell can be reached");
      }
      runTogether(sessions, unreachable);
    } finally {
      sessions.forEach(BrokerSession::close);
    }
  }

  private BrokerSession connect(String cell, ClientOptions all) {
    BrokerOptions options = BrokerOptions.of(spec());
    return withSources(
        () -> {
          ClientOptions client = all.withApiKey(options.cells().apiKey(cell, all.apiKey()));
          if (options.exposesApiKey(cell, client)) {
            note(
                "Warning: the API key is sent in clear text; use an https:// address"
                    + options.sources());
          }
          return connectPatiently(options, cell, client);
        });
  }

  /** Runs a step whose errors name the variables or the context in use. */
  private <T> T withSources(Supplier<T> step) {
    String sources = "";
    try {
      sources = BrokerOptions.of(spec()).sources();
      return step.get();
    } catch (IllegalArgumentException notValid) {
      throw usageError(notValid.getMessage() + sources);
    } catch (CommandFailure failure) {
      if (failure.getCause() instanceof VezException cause
          && cause.code() == VezException.Code.UNAUTHENTICATED) {
        throw failure; // This error already says where the API key comes from.
      }
      throw new CommandFailure(failure.getMessage() + sources, failure);
    }
  }

  private BrokerSession connectPatiently(BrokerOptions options, String cell, ClientOptions client) {
    long start = System.nanoTime();
    while (true) {
      try {
        return BrokerSession.open(options, cell, client);
      } catch (CommandFailure failure) {
        if (!BrokerSession.isTemporary(failure)
            || System.nanoTime() - start >= TimeUnit.SECONDS.toNanos(connectSeconds())) {
          throw failure;
        }
        Polling.pause();
      }
    }
  }

  /** How long to wait for a broker that cannot be reached, for example because it restarts. */
  protected int connectSeconds() {
    return 0;
  }

  /** Validates options beyond what picocli checks, before any call. Throws {@link #usageError}. */
  protected void check() {}

  /** Prints a response as JSON, or what it means as a line of text. */
  public final void print(Message response, String text) {
    print(response, _ -> out().println(text));
  }

  /**
   * Prints a response as JSON, or in human-readable form.
   *
   * @param forPeople prints the response if the output format is not JSON
   */
  public final <R extends Message> void print(R response, Consumer<R> forPeople) {
    switch (format()) {
      case TABLE -> forPeople.accept(response);
      case JSON -> out().println(Json.of(response));
    }
  }
}
