package dev.vez.cli.store;

import dev.vez.app.server.OfflineStores;
import dev.vez.app.server.StartFailure;
import dev.vez.cli.support.BaseCommand;
import dev.vez.cli.support.CommandFailure;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Base class of the commands that read a data folder. */
abstract class StoreSubcommand extends BaseCommand {

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      defaultValue = "${env:VEZ_DATA_DIR:-data}",
      description = "Data folder of the node (default: VEZ_DATA_DIR, otherwise data).")
  private Path dataFolder = Path.of("data");

  /** Runs a task on the stores of a node that is not running. */
  void offline(Consumer<OfflineStores> task) {
    try (OfflineStores stores = OfflineStores.open(dataFolder)) {
      task.accept(stores);
    } catch (StartFailure failure) {
      throw new CommandFailure(String.valueOf(failure.getMessage()), failure);
    }
  }
}
