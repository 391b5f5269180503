package dev.vez.app.cli.support;

import com.google.protobuf.Message;
import dev.vez.client.ClientOptions;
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

  private BrokerSession connect() {
    BrokerOptions options = BrokerOptions.of(spec());
    String sources = "";
    try {
      sources = options.sources();
      ClientOptions client = options.client();
      if (options.exposesApiKey(client)) {
        err()
            .println(
                "Warning: the API key is sent in clear text; use an https:// address" + sources);
        err().flush();
      }
      return connectPatiently(options, client);
    } catch (IllegalArgumentException notValid) {
      throw usageError(notValid.getMessage() + sources);
    } catch (CommandFailure failure) {
      throw new CommandFailure(failure.getMessage() + sources, failure);
    }
  }

  private BrokerSession connectPatiently(BrokerOptions options, ClientOptions client) {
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
   * Prints a response as JSON, or for people.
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
