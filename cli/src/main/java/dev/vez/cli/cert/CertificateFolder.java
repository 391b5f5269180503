package dev.vez.cli.cert;

import dev.vez.app.runtime.FilePermissions;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.CertificateProblem;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.cli.support.CommandFailure;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.function.Function;

/** A folder with a CA, and the certificates that it has signed. Never overwrites a file. */
final class CertificateFolder {

  private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3_650);

  private final Path folder;

  CertificateFolder(Path folder) {
    this.folder = folder;
  }

  /** The CA certificate, which clients and brokers trust. */
  Path authorityCertificate() {
    return folder.resolve("ca.pem");
  }

  /** The private key of the CA. Only needed to create certificates. */
  Path authorityKey() {
    return folder.resolve("ca.key");
  }

  /** Whether the folder already has a CA. */
  boolean hasAuthority() {
    return Files.exists(authorityCertificate());
  }

  /** Creates a CA, unless the folder has one. */
  void createAuthority() {
    if (!hasAuthority()) {
      write(
          CertificateAuthority.create("Vez CA", AUTHORITY_VALIDITY).identity(),
          authorityCertificate(),
          authorityKey());
    }
  }

  /**
   * Creates a certificate and its private key.
   *
   * @param name names of the files without extension, relative to the folder
   */
  void issue(String name, Function<CertificateAuthority, Identity> how) {
    Path certificate = folder.resolve(name + ".pem");
    if (Files.exists(certificate)) {
      throw new CommandFailure(certificate + " already exists; remove it to create a new one");
    }
    try {
      write(
          how.apply(CertificateAuthority.read(authorityCertificate(), authorityKey())),
          certificate,
          folder.resolve(name + ".key"));
    } catch (CertificateProblem problem) {
      throw new CommandFailure(String.valueOf(problem.getMessage()), problem);
    }
  }

  private static void write(Identity identity, Path certificate, Path key) {
    try {
      Files.createDirectories(certificate.toAbsolutePath().getParent());
      Files.createFile(key, FilePermissions.of("rw-------"));
      Files.writeString(key, PemFile.of(identity.key()));
      Files.writeString(
          certificate, PemFile.of(identity.certificate()), StandardOpenOption.CREATE_NEW);
    } catch (FileAlreadyExistsException e) {
      throw new CommandFailure(e.getFile() + " already exists; remove it to create a new one", e);
    } catch (IOException e) {
      throw new CommandFailure("cannot write " + certificate + " and its key: " + e, e);
    }
  }
}
