package dev.vez.domain.command;

import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.SettingsRecord;

/**
 * Atomically declares or overrides settings. A new queue is created together with its dead-letter
 * queue, unless it is a dead-letter queue itself or its dead-letter queue exists.
 *
 * @param change a change whose target and values the leader has validated
 * @param limits maximum size of the whole runtime configuration
 */
public record ChangeSettings(SettingsChange change, ConfigLimits limits)
    implements CatalogueCommand {

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Changed,
          NameTaken,
          Invalid,
          WrongGroup,
          NeedsOwnGroup,
          CrossGroup,
          SetConfig.LimitReached,
          CommandOutcome.QueueNotFound {}

  /**
   * The settings have taken effect, or were unchanged.
   *
   * @param settings the settings of the target
   * @param parent the settings that the target inherits from
   */
  public record Changed(SettingsRecord settings, SettingsRecord parent) implements Outcome {}

  /** Rejected: the queue already exists. */
  public record NameTaken() implements Outcome {}

  /** Rejected: the value of a setting conflicts with the current settings. */
  public record Invalid(Setting setting, String problem) implements Outcome {}

  /** Rejected: another Raft group owns the target, or this group is closed. */
  public record WrongGroup() implements Outcome {}

  /**
   * Rejected: {@code groups.per_queue} is set, so the group of this queue must be created first.
   */
  public record NeedsOwnGroup(String queue) implements Outcome {}

  /**
   * Rejected: the settings name a queue or a limit of another Raft group.
   *
   * @param owner the group that owns the name, or a part of a prefix
   * @param own the group of the settings' target
   */
  public record CrossGroup(Target name, GroupId owner, GroupId own) implements Outcome {}
}
