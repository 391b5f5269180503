package dev.vez.ports.runtime;

import java.util.OptionalLong;

/** A clock offset that survives the simulated processes of one machine. */
public final class InMemoryClockOffsetStore implements ClockOffsetStore {

  private OptionalLong saved = OptionalLong.empty();

  @Override
  public OptionalLong load() {
    return saved;
  }

  @Override
  public void save(long millis) {
    saved = OptionalLong.of(millis);
  }
}
