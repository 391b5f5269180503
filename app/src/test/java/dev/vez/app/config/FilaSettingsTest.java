package dev.vez.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server must use the settings of Fila or not start, because they may protect the broker. */
final class FilaSettingsTest {

  @TempDir private Path folder;

  @Test
  void shouldUseVariablesOfFilaUnlessThoseOfVezAreSet() {
    Map<String, String> ofFila =
        Map.of(
            "FILA_BOOTSTRAP_APIKEY", "secret",
            "FILA_TLS_CERT_FILE", "fila.pem",
            "FILA_TLS_KEY_FILE", "fila.key",
            "FILA_DATA_DIR", "fila-data",
            "FILA_API_KEY", "of a client");
    assertThat(load(ofFila))
        .isInstanceOfSatisfying(
            ConfigResult.Loaded.class,
            loaded -> {
              assertThat(loaded.config().get(AuthKeys.BOOTSTRAP_KEY)).isEqualTo("secret");
              assertThat(loaded.config().usesTls()).isTrue();
              assertThat(loaded.config().dataFolder()).isEqualTo(Path.of("fila-data"));
            });

    assertThat(load(Map.of("FILA_DATA_DIR", "fila-data", "VEZ_DATA_DIR", "vez-data")))
        .isInstanceOfSatisfying(
            ConfigResult.Loaded.class,
            loaded -> assertThat(loaded.config().dataFolder()).isEqualTo(Path.of("vez-data")));
  }

  @ParameterizedTest
  @CsvSource({
    "FILA_AUTH_ENABLED, true",
    "FILA_TLS_CLIENT_CA_FILE, ca.pem",
    "FILA_TLS_CERT_FILE, cert.pem",
    "FILA_STORAGE_DATA_DIR, /var/lib/fila",
    "FILA_CLUSTER_ENABLED, true"
  })
  void shouldNotStartIfAVariableOfFilaWouldHaveNoEffect(String variable, String value) {
    assertThat(problems(Map.of(variable, value)))
        .isNotEmpty()
        .allSatisfy(problem -> assertThat(problem).startsWith(variable + ": "));
  }

  @Test
  void shouldReadAFileOfFilaIfThereIsNoOther() throws IOException {
    Files.writeString(folder.resolve("fila.toml"), "[auth]\nbootstrap_apikey = \"secret\"");
    assertThat(load(Map.of()))
        .isInstanceOfSatisfying(
            ConfigResult.Loaded.class,
            loaded -> assertThat(loaded.config().get(AuthKeys.BOOTSTRAP_KEY)).isEqualTo("secret"));

    Files.writeString(folder.resolve("vez.toml"), "");
    assertThat(load(Map.of()))
        .isInstanceOfSatisfying(
            ConfigResult.Loaded.class,
            loaded -> assertThat(loaded.config().get(AuthKeys.BOOTSTRAP_KEY)).isEmpty());
  }

  @Test
  void shouldSayWhereReplacementsForKeysOfFilaAreListed() throws IOException {
    Path file = Files.writeString(folder.resolve("fila.toml"), "[scheduler]\nquantum = 10");

    assertThat(problems(Map.of()))
        .containsExactly(
            file + ":2: unknown key `scheduler.quantum`",
            file + ": docs/guides/migrating-from-fila.md lists how Vez's keys differ from Fila's");
  }

  private ConfigResult load(Map<String, String> environment) {
    // In the order of the real default files.
    List<Path> files =
        ConfigSources.DEFAULT_FILES.stream()
            .filter(file -> !file.isAbsolute())
            .map(folder::resolve)
            .toList();
    return ConfigLoader.load(
        new ConfigSources(List.of(), Optional.empty(), environment, Optional.empty(), files));
  }

  private List<String> problems(Map<String, String> environment) {
    return load(environment) instanceof ConfigResult.Invalid(List<ConfigProblem> problems)
        ? problems.stream().map(ConfigProblem::toString).toList()
        : List.of();
  }
}
