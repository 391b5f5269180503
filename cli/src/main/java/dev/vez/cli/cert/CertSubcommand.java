package dev.vez.cli.cert;

import dev.vez.cli.support.BaseCommand;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Option;

/** Base class of the commands that create certificates. */
abstract class CertSubcommand extends BaseCommand {

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Folder of the CA and its certificates (default: certs).")
  private Path folder = Path.of("certs");

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "Validity of the certificate, in days (default: 365).")
  private int days = 365;

  final CertificateFolder folder() {
    return new CertificateFolder(folder);
  }

  final Path path() {
    return folder;
  }

  final Duration validity() {
    if (days < 1) {
      throw usageError("--days must be at least 1, but is " + days);
    }
    return Duration.ofDays(days);
  }
}
