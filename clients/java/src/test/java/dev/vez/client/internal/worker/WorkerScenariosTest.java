package dev.vez.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.internal.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the scenarios that all clients share. */
final class WorkerScenariosTest {

  @TestFactory
  List<DynamicTest> shouldActAsTheScenarioSays() throws IOException {
    Path folder = Path.of(Environment.variable("VEZ_SCENARIOS", "../conformance/worker"));
    List<DynamicTest> tests = new ArrayList<>();
    try (var files = Files.newDirectoryStream(folder, "*.txt")) {
      for (Path file : files) {
        for (String text : Files.readString(file).strip().split("\n\n", -1)) {
          String title = file.getFileName() + ": " + text.lines().findFirst().orElseThrow();
          tests.add(DynamicTest.dynamicTest(title, () -> run(title, text)));
        }
      }
    }
    assertThat(tests).as("scenarios in %s", folder).isNotEmpty();
    return tests;
  }

  private static void run(String title, String text) {
    List<String> lines = text.lines().filter(each -> !each.startsWith("#")).toList();
    Scenario scenario = new Scenario(lines.getFirst());
    for (String line : lines.subList(1, lines.size())) {
      String[] sides = (line + "->").split("->", -1);
      String[] event = sides[0].strip().split(" +", 2);
      assertThat(scenario.step(event[0], event[1]))
          .as("%s%n%s", title, line)
          .isEqualTo(sides[1].strip());
    }
  }
}
