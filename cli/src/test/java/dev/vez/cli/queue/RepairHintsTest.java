package dev.vez.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.Problem;
import dev.vez.protos.vez.v1.ProblemCause;
import dev.vez.protos.vez.v1.ProblemKind;
import org.junit.jupiter.api.Test;

class RepairHintsTest {
  @Test
  void shouldEscapeWhatWorkersReport() {
    ProblemCause declined =
        ProblemCause.newBuilder()
            .setKind(ProblemKind.PROBLEM_KIND_DECLINED)
            .setJobType("a\nb")
            .addTenants("c\nd")
            .setError("\u001b[2J")
            .setCount(3)
            .build();

    assertThat(RepairHints.of(declined))
        .isEqualTo("Type 'a?b' of c?d (3 in 0s, last 0s ago): ?[2J");
  }

  @Test
  void shouldQuoteTheNamesThatTenantsChoose() {
    Problem blocked =
        Problem.newBuilder()
            .setKind(ProblemKind.PROBLEM_KIND_BLOCKED)
            .setTenant("acme")
            .setLane("a'; $(id)\n")
            .build();

    assertThat(RepairHints.of(blocked, "hooks"))
        .contains("Repair: vez retry hooks --tenant acme --lane 'a'\\''; $(id)?'");
  }
}
