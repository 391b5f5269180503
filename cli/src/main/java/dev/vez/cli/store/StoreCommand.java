package dev.vez.cli.store;

import picocli.CommandLine.Command;

/** {@code vez store}: commands for damaged data folders. */
@Command(
    name = "store",
    description = "Checks and salvages the data folder of a node.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {StoreCheckCommand.class, StoreSalvageCommand.class})
public final class StoreCommand {}
