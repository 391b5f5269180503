package dev.vez.cli.settings;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target.Kind;
import dev.vez.protos.vez.v1.ListSettingsRequest;
import dev.vez.protos.vez.v1.ListSettingsResponse;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Reads the settings of many targets, and formats them with a column for each setting. */
public final class SettingsLists {

  private SettingsLists() {}

  /** Returns the targets of all pages. */
  public static List<SettingsView> read(
      BrokerSession session, ListSettingsRequest.Builder request) {
    List<SettingsView> targets = new ArrayList<>();
    do {
      ListSettingsResponse page =
          session.call(VezAdminGrpc.getListSettingsMethod(), request.build());
      targets.addAll(page.getTargetsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return targets;
  }

  static List<String> titles(Kind kind) {
    List<String> titles = new ArrayList<>(List.of(kind.name()));
    for (Setting setting : TargetCommand.settingsOf(kind)) {
      titles.add(SettingOptions.name(setting).toUpperCase(Locale.ROOT));
    }
    return titles;
  }

  static List<String> row(Kind kind, String name, SettingsView view) {
    Settings effective = SettingsCodec.settings(view.getEffective());
    List<String> cells = new ArrayList<>(List.of(TerminalText.of(name)));
    for (Setting setting : TargetCommand.settingsOf(kind)) {
      cells.add(SettingOptions.text(setting, effective.get(setting)));
    }
    return cells;
  }
}
