package dev.vez.engine.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperationLimitTest {

  private final OperationLimit limit = new OperationLimit(2);
  private final List<Integer> started = new ArrayList<>();

  @Test
  void shouldStartOperationsInOrderAsSoonAsOthersHaveEnded() {
    for (int i = 1; i <= 4; i++) {
      int number = i;
      limit.enter(() -> started.add(number));
    }
    assertThat(started).containsExactly(1, 2);

    limit.leave();
    assertThat(started).containsExactly(1, 2, 3);
    limit.leave();
    limit.leave();
    limit.leave();
    limit.enter(() -> started.add(5));
    assertThat(started).containsExactly(1, 2, 3, 4, 5);
  }

  @Test
  void shouldStartTheOthersIfAnOperationThrows() {
    limit.enter(() -> started.add(1));
    limit.enter(() -> started.add(2));
    limit.enter(
        () -> {
          throw new IllegalStateException("broken by the test");
        });
    limit.enter(() -> started.add(4));
    limit.enter(() -> started.add(5));

    assertThatThrownBy(limit::leave).hasMessage("broken by the test");
    assertThat(started).containsExactly(1, 2, 4);
    limit.leave();
    assertThat(started).containsExactly(1, 2, 4, 5);
  }

  /** Each of them starts the next one, which must not grow the stack. */
  @Test
  void shouldRunManyOperationsThatEndAtOnce() {
    limit.enter(() -> started.add(0));
    limit.enter(() -> started.add(0));
    for (int i = 0; i < 100_000; i++) {
      limit.enter(
          () -> {
            started.add(0);
            limit.leave();
          });
    }

    limit.leave();

    assertThat(started).hasSize(100_002);
  }
}
