package dev.vez.cli.support;

import com.google.protobuf.Message;
import dev.vez.client.ClientOptions;
import dev.vez.client.VezException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** Base class of all commands that call a broker. */
public abstract class BrokerCommand extends BaseCommand {

  /** Read by {@link BrokerOptions#of}. */
  @Mixin @Nullable BrokerOptions broker;

  /** Runs the command. */
  protected abstract void run(BrokerSession session);

  @Override
  public final Integer call() {
    check();
    try (BrokerSession session = connect()) {
      run(session);
    }
    return 0;
  }

  /** Errors name the variables or the context in use. */
  private BrokerSession connect() {
    BrokerOptions options = BrokerOptions.of(spec());
    String sources = "";
    try {
      sources = options.sources();
      ClientOptions client = options.client();
      if (options.exposesApiKey(client)) {
        note("Warning: the API key is sent in clear text; use an https:// address" + sources);
      }
      return connectWithRetries(options, client);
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

  private BrokerSession connectWithRetries(BrokerOptions options, ClientOptions client) {
    long start = System.nanoTime();
    while (true) {
      try {
        return BrokerSession.open(options, client);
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
