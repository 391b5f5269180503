package dev.vez.cli.settings;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/** Base class of the commands that have an option with a value for each setting of the target. */
public abstract class ValuesCommand extends TargetCommand {

  private Settings given = Settings.NONE;

  @Override
  protected final void addOptions(CommandSpec command) {
    settings().forEach(setting -> command.addOption(SettingOptions.withValue(setting)));
  }

  @Override
  protected void check() {
    for (Setting setting : settings()) {
      String option = SettingOptions.option(setting);
      String text = spec().findOption(option).getValue();
      try {
        given = text == null ? given : given.with(setting, SettingOptions.parse(setting, text));
      } catch (TypeConversionException invalid) {
        throw usageError(option + ": " + invalid.getMessage());
      }
    }
  }

  /** Whether an option gives a value. */
  protected final boolean hasValues() {
    return !given.isEmpty();
  }

  /** The values that the options give. */
  protected final dev.vez.protos.vez.v1.Settings given() {
    return SettingsCodec.toWire(given);
  }
}
