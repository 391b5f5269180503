package dev.vez.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.Problem;
import dev.vez.protos.vez.v1.ProblemKind;
import org.junit.jupiter.api.Test;

class RepairHintsTest {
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
