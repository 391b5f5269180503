package dev.vez.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConfirmationTest {

  private final List<String> questions = new ArrayList<>();

  @Test
  void shouldContinueOnlyAfterYes() {
    for (String yes : List.of("y", "Y", "yes", " Yes ")) {
      Confirmation.require("Delete it?", answering(yes));
    }
    for (String no : new @Nullable String[] {"", "n", "no", "yesterday", null}) {
      assertThatThrownBy(() -> Confirmation.require("Delete it?", answering(no)))
          .as("%s", no)
          .isInstanceOf(CommandFailure.class)
          .hasMessageContaining("nothing was changed");
    }
    assertThat(questions).hasSize(9).containsOnly("Delete it? [y/N] ");
  }

  private Function<String, @Nullable String> answering(@Nullable String answer) {
    return question -> {
      questions.add(question);
      return answer;
    };
  }
}
