package dev.vez.app.cli.settings;

import dev.vez.app.cli.support.Columns;
import dev.vez.domain.config.Setting;
import dev.vez.protos.vez.v1.SettingsView;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Shows both layers of a target's settings, and their result. */
public final class SettingsTable {

  private SettingsTable() {}

  /** Returns a table of the settings that are declared or overridden. */
  public static Columns ofChanged(SettingsView view, String indent) {
    return of(
        view,
        SettingValues.of(view.getDeclared().toBuilder().mergeFrom(view.getOverridden()).build())
            .keySet(),
        indent);
  }

  static Columns of(SettingsView view, Collection<Setting> rows, String indent) {
    Map<Setting, Object> effective = SettingValues.of(view.getEffective());
    Map<Setting, Object> declared = SettingValues.of(view.getDeclared());
    Map<Setting, Object> overridden = SettingValues.of(view.getOverridden());
    Columns table = new Columns(indent, List.of("SETTING", "EFFECTIVE", "DECLARED", "OVERRIDDEN"));
    for (Setting setting : rows) {
      table.row(
          SettingOptions.name(setting),
          SettingOptions.text(setting, effective.get(setting)),
          SettingOptions.text(setting, declared.get(setting)),
          SettingOptions.text(setting, overridden.get(setting)));
    }
    return table;
  }
}
