package dev.vez.app.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.engine.EngineOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class EngineOptionsMapperTest {

  /** Otherwise tests and the simulation would check another broker than the one that users run. */
  @Test
  void shouldGiveABrokerWithoutConfigurationTheDefaultsOfTheEngine() {
    EngineOptions options =
        EngineOptionsMapper.config(
            TestConfig.in(Path.of("data")), /* heapBytes= */ 2L << 30, /* cores= */ 2);

    assertThat(options).isEqualTo(EngineOptions.DEFAULT);
  }
}
