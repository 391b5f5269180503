package dev.vez.app.cli.definitions;

import dev.vez.app.cli.auth.Permissions;
import dev.vez.app.cli.definitions.BrokerState.ApiKey;
import dev.vez.app.cli.definitions.Definitions.Queue;
import dev.vez.app.cli.support.BrokerCommand;
import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.CommandFailure;
import dev.vez.app.cli.support.Confirmation;
import dev.vez.app.cli.support.OutputFormat;
import dev.vez.app.cli.support.TerminalText;
import dev.vez.engine.admin.ConfigService;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.protos.fila.v1.AclPermission;
import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.QueueConfig;
import dev.vez.protos.fila.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.UpdateQueueRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
      "Deletes nothing: what only the broker has remains."
    },
    footer = {
      "",
      "Examples:",
      "  vez import vez.toml --dry-run",
      "  vez --context staging import vez.toml"
    })
public final class ImportCommand extends BrokerCommand {

  private static final Queue NO_QUEUE = new Queue(0, "", "");

  @Parameters(paramLabel = "FILE", description = "File that vez export has written.")
  private Path file = Path.of("");

  @Option(
      names = "--dry-run",
      description = "Only show the differences, and check that the broker would accept them.")
  private boolean dryRun;

  @Mixin private Confirmation confirmation = new Confirmation();

  private Definitions wanted = new Definitions(Map.of(), Map.of(), Map.of());
  private final List<Change> changes = new ArrayList<>();

  /**
   * A call that removes some differences.
   *
   * @param name the queue, setting or API key, as in the file
   * @param check throws {@link CommandFailure} if the broker would reject the call
   */
  private record Change(String name, List<Difference> differences, Runnable check, Runnable call) {}

  @Override
  protected void check() {
    wanted = Definitions.read(file);
  }

  @Override
  protected void run(BrokerSession session) {
    BrokerState present = BrokerState.read(session);
    // First, because scripts read the configuration, and limits must apply to new queues at once.
    wanted.config().forEach((key, value) -> compareEntry(session, present, key, value));
    // In descending order, because a new queue also creates its dead-letter queue if there is none.
    new TreeMap<>(wanted.queues())
        .descendingMap()
        .forEach((name, queue) -> compareQueue(session, present.queues().get(name), name, queue));
    present.apiKeys().forEach(key -> compareApiKey(session, key));

    changes.stream().flatMap(change -> change.differences().stream()).forEach(this::print);
    noteWhatRemains(present.definitions());
    noteMissingApiKeys(present.definitions());
    if (changes.isEmpty()) {
      report("The broker has the definitions of " + file);
    } else if (dryRun) {
      checkAll();
    } else {
      confirmation.require("Change the broker at " + session.place() + "?");
      changes.forEach(ImportCommand::apply);
      report("Applied the definitions of " + file);
    }
  }

  private void compareEntry(BrokerSession session, BrokerState present, String key, String value) {
    compare(
        "config." + key,
        Stream.of(new Difference("config." + key, present.config().getOrDefault(key, ""), value)),
        () -> requireNoProblem(ConfigService.check(key, value)),
        () ->
            session.call(
                FilaAdminGrpc.getSetConfigMethod(),
                SetConfigRequest.newBuilder().setKey(key).setValue(value).build()));
  }

  private void compareQueue(
      BrokerSession session, @Nullable Queue before, String name, Queue after) {
    Map<String, String> present = before == null ? Map.of() : before.settings();
    compare(
        "queues." + name,
        after.settings().entrySet().stream()
            .map(
                setting ->
                    new Difference(
                        "queues." + name + "." + setting.getKey(),
                        present.getOrDefault(setting.getKey(), ""),
                        setting.getValue())),
        () -> {
          requireNoProblem(before == null ? RequestValidator.newQueueName("name", name) : null);
          update(session, name, before == null ? NO_QUEUE : before, after, /* isDryRun= */ true);
        },
        before == null
            ? () -> create(session, name, after)
            : () -> update(session, name, before, after, /* isDryRun= */ false));
  }

  private static void create(BrokerSession session, String name, Queue queue) {
    session.call(
        FilaAdminGrpc.getCreateQueueMethod(),
        CreateQueueRequest.newBuilder()
            .setName(name)
            .setConfig(
                QueueConfig.newBuilder()
                    .setVisibilityTimeoutMs(queue.visibilityTimeoutMs())
                    .setOnEnqueueScript(queue.onEnqueue())
                    .setOnFailureScript(queue.onFailure()))
            .build());
  }

  /** Sends only what differs, because a new script gets the rights of the caller. */
  private static void update(
      BrokerSession session, String name, Queue before, Queue after, boolean isDryRun) {
    UpdateQueueRequest.Builder update =
        UpdateQueueRequest.newBuilder().setQueue(name).setDryRun(isDryRun);
    if (after.visibilityTimeoutMs() != before.visibilityTimeoutMs()) {
      update.setVisibilityTimeoutMs(after.visibilityTimeoutMs());
    }
    if (!after.onEnqueue().equals(before.onEnqueue())) {
      update.setOnEnqueueScript(after.onEnqueue());
    }
    if (!after.onFailure().equals(before.onFailure())) {
      update.setOnFailureScript(after.onFailure());
    }
    session.call(VezAdminGrpc.getUpdateQueueMethod(), update.build());
  }

  private void compareApiKey(BrokerSession session, ApiKey key) {
    List<AclPermission> permissions = wanted.apiKeys().get(key.name());
    if (permissions != null) {
      compare(
          "api_keys." + key.name(),
          Stream.of(
              new Difference("api_keys." + key.name(), text(key.permissions()), text(permissions))),
          () ->
              requireNoProblem(
                  RequestValidator.permissions(
                      permissions.stream().distinct().map(AclPermission::getPattern).toList())),
          () -> Permissions.set(session, key.id(), permissions));
    }
  }

  private static String text(List<AclPermission> permissions) {
    return permissions.stream()
        .map(Permissions::text)
        .distinct()
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  private void compare(String name, Stream<Difference> settings, Runnable check, Runnable call) {
    List<Difference> differences =
        settings.filter(each -> !each.before().equals(each.after())).toList();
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
    String remaining =
        Stream.of(
                missing("queues.", present.queues(), wanted.queues()),
                missing("config.", present.config(), wanted.config()),
                missing("api_keys.", present.apiKeys(), wanted.apiKeys()))
            .flatMap(names -> names)
            .collect(Collectors.joining(", "));
    if (!remaining.isEmpty()) {
      note("Note: the file does not contain %s; the broker keeps them".formatted(remaining));
    }
  }

  private static Stream<String> missing(String section, Map<String, ?> all, Map<String, ?> from) {
    return all.keySet().stream()
        .filter(name -> !from.containsKey(name))
        .map(name -> TerminalText.of(section + name));
  }

  private void noteMissingApiKeys(Definitions present) {
    wanted
        .apiKeys()
        .forEach(
            (name, permissions) -> {
              if (!present.apiKeys().containsKey(name)) {
                note(
                    "Note: there is no such API key yet; create it: vez auth create --name \"%s\"%s"
                        .formatted(
                            TerminalText.of(name),
                            permissions.stream()
                                .map(each -> " --perm \"" + Permissions.text(each) + "\"")
                                .collect(Collectors.joining())));
              }
            });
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
          "%s: %s%nThe changes above it are applied. Correct the file, and import it again."
              .formatted(change.name(), failure.getMessage()),
          failure);
    }
  }
}
