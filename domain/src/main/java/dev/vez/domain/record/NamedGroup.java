package dev.vez.domain.record;

import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.id.GroupId;

/**
 * A Raft group other than {@code default}, as the directory lists it.
 *
 * @param patterns the names that it owns
 */
public record NamedGroup(GroupId id, NamePatterns patterns, Placement placement) {

  public int number() {
    return id.number();
  }

  public String name() {
    return id.name();
  }

  public NamedGroup with(Placement next) {
    return new NamedGroup(id, patterns, next);
  }
}
