package dev.vez.cli.definitions;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.cli.definitions.Definitions.Layers;
import dev.vez.cli.support.BrokerSession;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The changes that an import makes to one target's settings. As with an application's declaration,
 * declared settings replace the whole layer, except for omitted scripts; if the file declares
 * nothing, the layer is left alone. Overrides missing from the file are kept.
 */
final class TargetChange {

  private final Target target;
  private final boolean isQueueMissing;
  private final Layers present;
  private final Layers wanted;

  TargetChange(Target target, Layers wanted, BrokerState broker) {
    this.target = target;
    this.wanted = wanted;
    this.present = broker.targets().getOrDefault(target, Layers.NONE);
    this.isQueueMissing =
        target.kind() != Target.Kind.LIMIT
            && !broker.targets().containsKey(Target.ofQueue(target.queue()));
  }

  private boolean createsQueue() {
    return isQueueMissing && target.kind() == Target.Kind.QUEUE;
  }

  Stream<Difference> differences() {
    return Stream.concat(
        ofDeclared().stream(),
        changedOverrides().present().stream().map(this::ofOverride).filter(Difference::isChange));
  }

  private List<Difference> ofDeclared() {
    List<Difference> differences = new ArrayList<>();
    if (createsQueue()) {
      differences.add(new Difference(Definitions.tableOf(target), "", "(a new queue)"));
    }
    for (Setting setting : wanted.declared().isEmpty() ? List.<Setting>of() : Setting.all()) {
      if (wanted.declared().has(setting) || !setting.isScript()) {
        differences.add(
            new Difference(
                Definitions.tableOf(target) + "." + setting.path(),
                Definitions.valueOf(present.declared(), setting).toString(),
                Definitions.valueOf(wanted.declared(), setting).toString()));
      }
    }
    return differences.stream().filter(Difference::isChange).toList();
  }

  private Difference ofOverride(Setting setting) {
    String value = Definitions.valueOf(wanted.overridden(), setting).toString();
    return new Difference(
        nameOfOverride(setting),
        Definitions.valueOf(present.overridden(), setting).toString(),
        value.isEmpty() ? "(no script)" : value);
  }

  private String nameOfOverride(Setting setting) {
    return Definitions.tableOf(target) + ".override." + setting.path();
  }

  /**
   * Only these are sent, because a new script gets the rights of the caller. A new rate resets the
   * burst, so an unchanged burst is sent with it.
   */
  private Settings changedOverrides() {
    Settings all = wanted.overridden();
    Settings before = present.overridden();
    Settings kept =
        before.overriddenBy(all.only(each -> !all.value(each).equals(before.get(each))));
    return all.only(each -> !kept.has(each) || !all.value(each).equals(before.get(each)));
  }

  /** Returns the overrides that exist only in the broker, by their paths in the file. */
  Stream<String> remainingOverrides() {
    return present.overridden().overriddenBy(changedOverrides()).present().stream()
        .filter(setting -> !wanted.overridden().has(setting))
        .map(this::nameOfOverride);
  }

  /** Fails if the broker would reject the change. It cannot check tenants of a missing queue. */
  void check(BrokerSession session) {
    if (!isQueueMissing || createsQueue()) {
      // As one declaration: an override can depend on a queue or a rate that is not declared yet.
      Settings declared = wanted.declared().isEmpty() ? present.declared() : wanted.declared();
      declare(session, beforeOverrides(declared), /* isDryRun= */ true);
      declare(session, declared.withAll(wanted.overridden()), /* isDryRun= */ true);
    }
  }

  void apply(BrokerSession session) {
    boolean declares = !ofDeclared().isEmpty();
    Settings first = beforeOverrides(wanted.declared());
    if (declares) {
      declare(session, first, /* isDryRun= */ false);
    }
    if (!changedOverrides().isEmpty()) {
      session.call(
          VezAdminGrpc.getOverrideMethod(),
          OverrideRequest.newBuilder()
              .setTarget(SettingsCodec.toWire(target))
              .setSettings(SettingsCodec.toWire(changedOverrides()))
              .build());
    }
    if (declares && !first.equals(wanted.declared())) {
      declare(session, wanted.declared(), /* isDryRun= */ false);
    }
  }

  /** A declared burst must wait for its rate if that rate is an override. */
  private Settings beforeOverrides(Settings declared) {
    return !Definitions.hasRate(declared) && Definitions.hasRate(changedOverrides())
        ? Definitions.withoutBurst(declared)
        : declared;
  }

  private void declare(BrokerSession session, Settings values, boolean isDryRun) {
    DeclareRequest.Builder request =
        DeclareRequest.newBuilder().setTarget(SettingsCodec.toWire(target)).setDryRun(isDryRun);
    if (!values.isEmpty()) {
      request.setSettings(SettingsCodec.toWire(values));
    }
    session.call(VezAdminGrpc.getDeclareMethod(), request.build());
  }
}
