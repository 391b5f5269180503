package dev.vez.app.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One person can know the whole product. So each module has a maximum number of lines of main code.
 * Before you raise one, look for code that your change makes unnecessary, and say in the commit why
 * the module has to grow.
 */
final class SizeTest {

  @ParameterizedTest
  @CsvSource({
    "domain, 18270",
    "ports, 3880",
    "engine, 18090",
    "adapters-grpc, 8400",
    "adapters-http, 2630",
    "adapters-jraft, 2900",
    "adapters-luaj, 900",
    "lua-sandbox, 5800",
    "adapters-ratis, 3700",
    "adapters-rocksdb, 3690",
    "client, 3870",
    "app, 15300"
  })
  void shouldNotGrowWithoutAReason(String module, long linesMax) throws IOException {
    long lines = 0;
    try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        try (Stream<String> read = Files.lines(file)) {
          lines += read.count();
        }
      }
    }
    assertThat(lines).isPositive().isLessThanOrEqualTo(linesMax);
  }
}
