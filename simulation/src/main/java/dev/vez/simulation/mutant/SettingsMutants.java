package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_List;

import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.simulation.audit.Invariant;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Defects in the two layers of settings. */
final class SettingsMutants {

  private SettingsMutants() {}

  static List<Mutant> all() {
    return Stream.of(
            declaring(
                "declaration-overrides",
                "A declaration replaces the limits that an operator has set.",
                change -> SettingsChange.override(change.target(), change.settings())),
            declaring(
                "removed-setting-stays",
                "A declaration without settings leaves the earlier declaration in place.",
                change ->
                    change.settings().isEmpty()
                        ? SettingsChange.of(
                            change.target(), SettingsChange.Mode.ENSURE, Settings.NONE)
                        : change),
            declaring(
                "omitted-script-removed",
                "A declaration removes the scripts that it omits.",
                change ->
                    SettingsChange.declare(
                        change.target(), change.settings().with(Setting.ON_ENQUEUE, ""))),
            new Mutant(
                "tenant-escapes-override",
                "The declared limit of a tenant wins over a later per_tenant override.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "catalogue.SettingsTable",
                        "inheritable",
                        code ->
                            code.invokestatic(CD_List, "of", MethodTypeDesc.of(CD_List), true)
                                .areturn()))),
            new Mutant(
                "declaration-survives-queue",
                "A new queue gets the declared settings of a deleted queue with the same name.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "record.SettingsRecord",
                        "afterDeletion",
                        code -> code.aload(0).areturn()))))
        .map(mutant -> mutant.foundBy(Invariant.OVERRIDES_WIN))
        .toList();
  }

  private static Mutant declaring(String name, String what, UnaryOperator<SettingsChange> other) {
    return new Mutant(
        name,
        what,
        "",
        Patches.commands(
            command ->
                command instanceof ChangeSettings(var change, var limits)
                        && change.mode() == SettingsChange.Mode.DECLARE
                    ? new ChangeSettings(other.apply(change), limits)
                    : command));
  }
}
