package dev.vez.cli.cert;

import picocli.CommandLine.Command;

/** {@code vez cert}: commands for certificates. */
@Command(
    name = "cert",
    description = "Creates certificates for TLS.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {CertNewCommand.class, CertClientCommand.class, CertNodeCommand.class})
public final class CertCommand {}
