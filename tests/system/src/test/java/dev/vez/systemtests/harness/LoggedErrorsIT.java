package dev.vez.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs with the other integration tests, so that it also checks that JUnit applies the rule. */
final class LoggedErrorsIT {

  private static final Logger log = LoggerFactory.getLogger("org.apache.ratis.Example");

  @Test
  @ExpectErrors("disk \\d is full")
  void shouldReportOnlyUnexpectedErrorsOfThisJvm() {
    log.warn("The disk is slow");
    log.error("The disk {} is full", 1);
    LoggedErrors.assertNone();

    log.error("Cannot write", new IllegalStateException("the cause"));

    assertThatThrownBy(LoggedErrors::assertNone).hasMessageContainingAll("1 errors", "the cause");
  }

  @Test
  void shouldReportTheErrorsOfAProcess() {
    LoggedErrors.scan(
        Path.of("node-1.log"),
        List.of(
            "2026-01-01T00:00:00.000Z WARN  [main] Leader - No ERROR so far",
            "2026-01-01T00:00:00.000Z ERROR [main] Leader - As text",
            "{\"level\":\"ERROR\",\"message\":\"As JSON\"}",
            "Exception in thread \"main\" java.lang.IllegalStateException"));

    assertThatThrownBy(LoggedErrors::assertNone)
        .hasMessageContainingAll("3 errors", "node-1.log", "As text", "As JSON");
  }
}
