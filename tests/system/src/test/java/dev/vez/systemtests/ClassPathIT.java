package dev.vez.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Vez;
import dev.vez.client.VezClient;
import dev.vez.engine.GroupServices;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.simulation.Simulation;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import net.jqwik.api.Property;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.annotation.Testable;

/** Checks the class path of the packaged server, which {@code vez-cli.jar} defines. */
final class ClassPathIT {

  private static Path application = Path.of("");

  @BeforeAll
  static void findApplication() throws URISyntaxException {
    application = Path.of(Vez.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    assertThat(application).as("the packaged application").isRegularFile();
  }

  @Test
  void shouldNameNoTestJar() throws IOException {
    try (JarFile jar = new JarFile(application.toFile())) {
      String path = jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
      assertThat(path.split(" ", -1))
          .hasSizeGreaterThan(10)
          .allSatisfy(name -> assertThat(application.resolveSibling(name)).isRegularFile())
          .noneMatch(name -> name.endsWith("-tests.jar") || name.contains("testing"));
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Vez.class, GroupServices.class, VezClient.class})
  void shouldContainTheServer(Class<?> type) throws IOException {
    assertThat(isOnClassPath(type)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Simulation.class,
        VirtualScheduler.class,
        Test.class,
        Testable.class,
        Assertions.class,
        Property.class
      })
  void shouldContainNothingThatIsForTests(Class<?> type) throws IOException {
    assertThat(isOnClassPath(type)).isFalse();
  }

  /** Searches like the Java launcher: in the application and in the jars that it names. */
  private static boolean isOnClassPath(Class<?> type) throws IOException {
    URL[] path = {application.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
      return loader.getResource(type.getName().replace('.', '/') + ".class") != null;
    }
  }
}
