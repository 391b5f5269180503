package dev.vez.systemtests.harness;

import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A certificate authority, and its certificate for {@code localhost}. One for each JVM. */
public final class TestCertificates {

  private static final Duration VALIDITY = Duration.ofDays(365);

  public static final CertificateAuthority CA = CertificateAuthority.create("Test CA", VALIDITY);

  private static final Identity SERVER = CA.issueServer(List.of("localhost"), VALIDITY);

  /** The PEM file that clients must trust. */
  public static final Path AUTHORITY = write("ca", PemFile.of(CA.identity().certificate()));

  public static final Path CERTIFICATE = write("broker", PemFile.of(SERVER.certificate()));
  public static final Path KEY = write("key", PemFile.of(SERVER.key()));

  private TestCertificates() {}

  private static Path write(String name, String content) {
    try {
      Path file = Files.createTempFile(name, ".pem");
      file.toFile().deleteOnExit();
      return Files.writeString(file, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
