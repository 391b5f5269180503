package dev.vez.app.cli.definitions;

import dev.vez.app.cli.definitions.Definitions.Layers;
import dev.vez.app.cli.settings.SettingValues;
import dev.vez.app.cli.support.BrokerSession;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Target;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What an import changes in the settings of one target. As for an application, declared settings
 * replace the whole layer except for omitted scripts, unless there are none. Overrides that the
 * file does not name remain.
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
    return Stream.concat(ofDeclared().stream(), ofOverridden().stream());
  }

  private List<Difference> ofDeclared() {
    List<Difference> differences = new ArrayList<>();
    if (createsQueue()) {
      differences.add(new Difference(Definitions.tableOf(target), "", "(a new queue)"));
    }
    for (Setting setting : wanted.declared().isEmpty() ? List.<Setting>of() : Setting.all()) {
      if (wanted.declared().containsKey(setting)
          || setting.type().kind() != SettingType.Kind.SCRIPT) {
        differences.add(
            new Difference(
                Definitions.tableOf(target) + "." + setting.path(),
                Objects.toString(present.declared().get(setting), ""),
                Objects.toString(wanted.declared().get(setting), "")));
      }
    }
    return differences.stream().filter(Difference::isChange).toList();
  }

  private List<Difference> ofOverridden() {
    List<Difference> differences = new ArrayList<>();
    changedOverrides()
        .forEach(
            (setting, value) ->
                differences.add(
                    new Difference(
                        Definitions.tableOf(target) + ".override." + setting.path(),
                        Objects.toString(present.overridden().get(setting), ""),
                        value.equals("") ? "(no script)" : value.toString())));
    return differences;
  }

  /** Only these are sent, because a new script gets the rights of the caller. */
  private Map<Setting, Object> changedOverrides() {
    Map<Setting, Object> changed = new EnumMap<>(Setting.class);
    changed.putAll(wanted.overridden());
    changed
        .entrySet()
        .removeIf(each -> each.getValue().equals(present.overridden().get(each.getKey())));
    return changed;
  }

  /** Returns the overrides that only the broker has, as the file would name them. */
  Stream<String> remainingOverrides() {
    return present.overridden().keySet().stream()
        .filter(setting -> !wanted.overridden().containsKey(setting))
        .map(setting -> Definitions.tableOf(target) + ".override." + setting.path());
  }

  /** Fails if the broker would reject the change. It cannot check tenants of a missing queue. */
  void check(BrokerSession session) {
    if (!isQueueMissing || createsQueue()) {
      // As one declaration: an override can depend on a queue or a rate that is not declared yet.
      Map<Setting, Object> both = new EnumMap<>(Setting.class);
      both.putAll(wanted.declared().isEmpty() ? present.declared() : wanted.declared());
      declare(session, both, /* isDryRun= */ true);
      both.putAll(wanted.overridden());
      declare(session, both, /* isDryRun= */ true);
    }
  }

  void apply(BrokerSession session) {
    if (!ofDeclared().isEmpty()) {
      declare(session, wanted.declared(), /* isDryRun= */ false);
    }
    if (!changedOverrides().isEmpty()) {
      session.call(
          VezAdminGrpc.getOverrideMethod(),
          OverrideRequest.newBuilder()
              .setTarget(targetMessage())
              .setSettings(SettingValues.toMessage(changedOverrides()))
              .build());
    }
  }

  private void declare(BrokerSession session, Map<Setting, Object> values, boolean isDryRun) {
    DeclareRequest.Builder request =
        DeclareRequest.newBuilder().setTarget(targetMessage()).setDryRun(isDryRun);
    if (!values.isEmpty()) {
      request.setSettings(SettingValues.toMessage(values));
    }
    session.call(VezAdminGrpc.getDeclareMethod(), request.build());
  }

  private dev.vez.protos.vez.v1.Target targetMessage() {
    var message = dev.vez.protos.vez.v1.Target.newBuilder().setQueue(target.queue());
    return switch (target.kind()) {
      case QUEUE -> message.build();
      case TENANT -> message.setTenant(target.key()).build();
      case LIMIT -> message.setLimit(target.key()).build();
    };
  }
}
