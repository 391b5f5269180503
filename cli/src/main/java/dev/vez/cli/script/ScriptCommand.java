package dev.vez.cli.script;

import picocli.CommandLine.Command;

/** {@code vez script}: commands for authors of scripts. They need no broker. */
@Command(
    name = "script",
    description = "Checks and runs queue scripts without a broker.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ScriptCheckCommand.class, ScriptRunCommand.class})
public final class ScriptCommand {}
