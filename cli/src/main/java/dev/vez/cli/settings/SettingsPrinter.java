package dev.vez.cli.settings;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.cli.support.Columns;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.protos.vez.v1.SettingsView;
import java.util.List;

/** Shows both layers of a target's settings, and the effective values. */
public final class SettingsPrinter {

  private SettingsPrinter() {}

  /** Returns a table of the settings that are declared or overridden. */
  public static Columns ofChanged(SettingsView view, String indent) {
    Settings declared = SettingsCodec.settings(view.getDeclared());
    return of(
        view, declared.withAll(SettingsCodec.settings(view.getOverridden())).present(), indent);
  }

  static Columns of(SettingsView view, List<Setting> rows, String indent) {
    Settings effective = SettingsCodec.settings(view.getEffective());
    Settings declared = SettingsCodec.settings(view.getDeclared());
    Settings overridden = SettingsCodec.settings(view.getOverridden());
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
