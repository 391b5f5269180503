package dev.vez.cli.definitions;

import dev.vez.cli.auth.PermissionsText;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.Confirmation;
import dev.vez.cli.support.OutputFormat;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.catalogue.GroupOwnership;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Target;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.engine.admin.ConfigService;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.protos.vez.v1.AddGroupPatternsRequest;
import dev.vez.protos.vez.v1.ApiKey;
import dev.vez.protos.vez.v1.CreateGroupRequest;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez import}. */
@Command(
    name = "import",
    description = {
      "Shows how a broker differs from the definitions in a file, and applies them.",
      "Never deletes queues, overrides or API keys that are missing from the file."
    },
    footer = {
      "",
      "Examples:",
      "  vez import vez.toml --dry-run",
      "  vez --context staging import vez.toml"
    })
public final class ImportCommand extends BrokerCommand {

  @Parameters(paramLabel = "FILE", description = "File in the format of vez export.")
  private Path file = Path.of("");

  @Option(
      names = "--dry-run",
      description = "Only show the differences, and check that the broker would accept them.")
  private boolean dryRun;

  @Mixin private Confirmation confirmation = new Confirmation();

  private Definitions wanted = new Definitions();
  private final List<Change> changes = new ArrayList<>();

  /** Definitions that exist only in the broker, by their paths in the file. */
  private final List<String> remaining = new ArrayList<>();

  /**
   * A call that removes some differences.
   *
   * @param name the target, key or API key, as in the file
   * @param check throws {@link CommandFailure} if the broker would reject the call
   */
  private record Change(String name, List<Difference> differences, Runnable check, Runnable call) {}

  @Override
  protected void check() {
    wanted = DefinitionsReader.read(file);
  }

  @Override
  protected void run(BrokerSession session) {
    BrokerState present = BrokerState.read(session);
    // First, because a queue cannot change its group.
    wanted.groups().forEach((name, patterns) -> compareGroup(session, present, name, patterns));
    // Before the queues, because scripts read the configuration.
    Map<String, String> config = new TreeMap<>(wanted.config());
    boolean enablesPerQueue = config.remove(DirectoryRecord.PER_QUEUE_KEY, "true");
    config.forEach((key, value) -> compareEntry(session, present, key, value));
    // Queues that were exported from default must stay together, because they may share a chain or
    // a limit.
    compareTargets(session, present, target -> !hasGroup(target, present));
    if (enablesPerQueue) {
      compareEntry(session, present, DirectoryRecord.PER_QUEUE_KEY, "true");
    }
    compareTargets(session, present, target -> hasGroup(target, present));
    present.apiKeys().forEach(key -> compareApiKey(session, key));

    changes.stream().flatMap(change -> change.differences().stream()).forEach(this::print);
    noteUngroupedQueues(present);
    noteWhatRemains(present.definitions());
    noteMissingApiKeys(present.definitions());
    if (changes.isEmpty()) {
      report("The broker already matches " + file);
    } else if (dryRun) {
      checkAll();
    } else {
      confirmation.require("Change the broker at " + session.place() + "?");
      changes.forEach(ImportCommand::apply);
      report("Applied the definitions of " + file);
    }
  }

  private void compareTargets(
      BrokerSession session, BrokerState present, Predicate<Target> isSelected) {
    wanted
        .targets()
        .forEach(
            (target, layers) -> {
              if (isSelected.test(target)) {
                TargetChange change = new TargetChange(target, layers, present);
                change.remainingOverrides().forEach(remaining::add);
                compare(
                    Definitions.tableOf(target),
                    change.differences(),
                    () -> change.check(session),
                    () -> change.apply(session));
              }
            });
  }

  /** Whether a named group of the file or the broker owns the target's queue. */
  private boolean hasGroup(Target target, BrokerState present) {
    String queue = GroupOwnership.baseName(target.queue());
    return Stream.concat(wanted.groups().values().stream(), present.patterns().values().stream())
        .anyMatch(patterns -> NamePatterns.covers(patterns.queues(), queue));
  }

  /** Says where such queues will be, because they cannot change their group later. */
  private void noteUngroupedQueues(BrokerState present) {
    String before = present.config().getOrDefault(DirectoryRecord.PER_QUEUE_KEY, "");
    String queues =
        missing(wanted.targets(), present.targets())
            .filter(target -> target.kind() == Target.Kind.QUEUE && !hasGroup(target, present))
            .map(Target::queue)
            .collect(Collectors.joining(", "));
    if (!queues.isEmpty()
        && wanted.config().getOrDefault(DirectoryRecord.PER_QUEUE_KEY, before).equals("true")) {
      String advice =
          before.equals("true")
              ? "each gets its own group. To keep them together, first run: vez config set groups.per_queue false"
              : "they go to \"default\". To give each its own group, first run: vez config set groups.per_queue true";
      note("Note: no group lists the new queues " + TerminalText.of(queues) + ", so " + advice);
    }
  }

  private void compareGroup(
      BrokerSession session, BrokerState present, String name, NamePatterns patterns) {
    NamePatterns before = present.patterns().getOrDefault(name, NamePatterns.ofQueues());
    NamePatterns after = before.with(patterns);
    String table = "groups." + name;
    boolean isNew = before.size() == 0;
    long needed = present.patterns().size() + missing(wanted.groups(), present.patterns()).count();
    compare(
        table,
        Stream.of(
            new Difference(
                table + ".queues",
                String.join("\n", before.queues()),
                String.join("\n", after.queues())),
            new Difference(
                table + ".limits",
                String.join("\n", before.limits()),
                String.join("\n", after.limits()))),
        () -> {
          if (isNew && needed > present.groups().getGroupsMax()) {
            throw new CommandFailure("raise groups.max to " + needed + " on every node");
          }
        },
        () -> {
          if (isNew) {
            session.call(
                VezAdminGrpc.getCreateGroupMethod(),
                CreateGroupRequest.newBuilder()
                    .setName(name)
                    .addAllQueues(after.queues())
                    .addAllLimits(after.limits())
                    .build());
          } else {
            session.call(
                VezAdminGrpc.getAddGroupPatternsMethod(),
                AddGroupPatternsRequest.newBuilder()
                    .setName(name)
                    .addAllQueues(after.queues())
                    .addAllLimits(after.limits())
                    .build());
          }
        });
  }

  private void compareEntry(BrokerSession session, BrokerState present, String key, String value) {
    compare(
        "config." + key,
        Stream.of(new Difference("config." + key, present.config().getOrDefault(key, ""), value)),
        () -> requireNoProblem(ConfigService.check(key, value)),
        () ->
            session.call(
                VezAdminGrpc.getSetConfigMethod(),
                SetConfigRequest.newBuilder().setKey(key).setValue(value).build()));
  }

  private void compareApiKey(BrokerSession session, ApiKey key) {
    ApiKey after = wanted.apiKeys().get(key.getName());
    if (after == null) {
      return;
    }
    String name = "api_keys." + key.getName();
    List<Permission> permissions = after.getPermissionsList();
    Runnable check =
        () -> {
          if (!after.getTenant().equals(key.getTenant())) {
            throw new CommandFailure(
                "the tenant of an API key cannot change; revoke the key first");
          }
          if (!key.getTenant().isEmpty() && !PermissionsText.areOnlyProduce(permissions)) {
            throw new CommandFailure("a tenant-bound API key can only produce");
          }
          requireNoProblem(
              RequestValidator.permissions(
                  permissions.stream().distinct().map(Permission::getPattern).toList()));
        };
    compare(
        name,
        Stream.of(
            new Difference(name + ".tenant", key.getTenant(), after.getTenant()),
            new Difference(
                name + ".permissions", text(key.getPermissionsList()), text(permissions))),
        check,
        () -> {
          check.run();
          PermissionsText.set(session, key.getKeyId(), permissions);
        });
  }

  private static String text(List<Permission> permissions) {
    return permissions.stream()
        .map(PermissionsText::text)
        .distinct()
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  private void compare(String name, Stream<Difference> settings, Runnable check, Runnable call) {
    List<Difference> differences = settings.filter(Difference::isChange).toList();
    if (!differences.isEmpty()) {
      changes.add(new Change(name, differences, check, call));
    }
  }

  private void print(Difference difference) {
    switch (format()) {
      case TABLE -> difference.print(out());
      case JSON -> out().println(difference.toJson());
    }
  }

  private void noteWhatRemains(Definitions present) {
    missing(present.targets(), wanted.targets())
        .forEach(it -> remaining.add(Definitions.tableOf(it)));
    missing(present.config(), wanted.config()).forEach(key -> remaining.add("config." + key));
    missing(present.apiKeys(), wanted.apiKeys()).forEach(name -> remaining.add("api_keys." + name));
    missing(present.groups(), wanted.groups()).forEach(name -> remaining.add("groups." + name));
    if (!remaining.isEmpty()) {
      note(
          "Note: the file does not contain %s; the broker keeps them"
              .formatted(TerminalText.of(String.join(", ", remaining))));
    }
  }

  private static <K> Stream<K> missing(Map<K, ?> all, Map<K, ?> from) {
    return all.keySet().stream().filter(name -> !from.containsKey(name));
  }

  private void noteMissingApiKeys(Definitions present) {
    for (String name : missing(wanted.apiKeys(), present.apiKeys()).toList()) {
      ApiKey key = Objects.requireNonNull(wanted.apiKeys().get(name));
      StringBuilder command = new StringBuilder("vez auth create --name \"" + name + "\"");
      if (!key.getTenant().isEmpty()) {
        command.append(" --tenant \"").append(key.getTenant()).append('"');
      }
      key.getPermissionsList()
          .forEach(
              each -> command.append(" --perm \"").append(PermissionsText.text(each)).append('"'));
      note("Note: there is no such API key yet; create it: " + TerminalText.of(command.toString()));
    }
  }

  private void report(String text) {
    if (format() == OutputFormat.TABLE) {
      out().println(text);
    }
  }

  private void checkAll() {
    List<String> problems = new ArrayList<>();
    for (Change change : changes) {
      try {
        change.check().run();
      } catch (CommandFailure failure) {
        if (BrokerSession.isTemporary(failure)) {
          throw failure;
        }
        problems.add(TerminalText.of(change.name()) + ": " + failure.getMessage());
      }
    }
    if (!problems.isEmpty()) {
      throw new CommandFailure("the broker would reject:\n" + String.join("\n", problems));
    }
  }

  private static void requireNoProblem(@Nullable InvalidArgument invalid) {
    if (invalid != null) {
      throw new CommandFailure(invalid.problem());
    }
  }

  private static void apply(Change change) {
    try {
      change.call().run();
    } catch (CommandFailure failure) {
      throw new CommandFailure(
          "%s: %s%nThe preceding changes were applied. Fix the file and import it again."
              .formatted(change.name(), failure.getMessage()),
          failure);
    }
  }
}
