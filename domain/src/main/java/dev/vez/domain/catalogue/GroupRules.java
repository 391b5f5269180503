package dev.vez.domain.catalogue;

import dev.vez.domain.config.GroupSettings;

/** The part of a group's state that {@code default} decides for all groups. */
public interface GroupRules {

  GroupSettings settings();

  void setSettings(GroupSettings settings);

  int machineVersion();
}
