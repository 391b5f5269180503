package dev.vez.engine.admin;

import dev.vez.domain.catalogue.SettingsRules;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.ConfigView;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.ScriptStatus;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Service for settings, which also creates queues. One command contains a whole change, so a
 * rejected change has no effect. Reads return durable settings only.
 */
public final class SettingsService implements SettingsAdmin {

  private static final int PAGE_TARGETS_MAX = 1_000;

  /** Ends a page after this many characters. Clients accept responses of up to 4 MiB. */
  private static final int PAGE_CHARACTERS_MAX = 256 << 10;

  /** Makes the router look up the group again. */
  private static final Rejection ROUTE_AGAIN = new Rejection.LeaderUnknown();

  private final AdminCalls calls;
  private final QueueRuntime group;
  private final Supplier<GroupCoordinator> coordinator;
  private final QueueView queues;
  private final ConfigView config;
  private final RequestValidator checks;
  private final ConfigLimits configLimits;
  private final ScriptCheck scriptCheck;
  private final ScriptRunner scripts;
  private final QueueMemoryLimit memoryLimit;
  private final Executor executor;

  /**
   * @param executor may compile and run scripts
   */
  public SettingsService(
      AdminCalls calls,
      QueueRuntime group,
      Supplier<GroupCoordinator> coordinator,
      RequestLimits limits,
      ConfigLimits configLimits,
      ScriptRunner scripts,
      Executor executor) {
    this.calls = calls;
    this.group = group;
    this.coordinator = coordinator;
    this.queues = group.catalogue().queues();
    this.config = group.catalogue().config();
    this.checks = new RequestValidator(limits);
    this.configLimits = configLimits;
    this.scriptCheck = new ScriptCheck(group.catalogue().compiler(), scripts);
    this.scripts = scripts;
    this.memoryLimit = new QueueMemoryLimit(queues, limits.queueBytesMax());
    this.executor = executor;
  }

  @Override
  public CompletionStage<Result<View>> change(SettingsChange change, boolean isDryRun) {
    return prepared(
        change,
        (next, answer) -> {
          if (!isDryRun) {
            commit(
                change,
                answer,
                changed -> answer(changed.settings(), changed.parent(), true, answer));
          } else if (change.requiresQueue() && queues.find(change.target().queue()) == null) {
            answer.complete(Result.rejected(new Rejection.QueueNotFound(change.target().queue())));
          } else {
            answer(next, parentOf(next.target()), false, answer);
          }
        });
  }

  /** Creates a queue that must not exist, and returns its name. */
  CompletionStage<Result<String>> create(NewQueue queue) {
    Rejection problem = RequestValidator.newQueueName("name", queue.name());
    if (problem != null) {
      return calls.admit(problem, _ -> {});
    }
    SettingsChange change = queue.toChange();
    return prepared(
        change,
        (_, answer) -> commit(change, answer, _ -> answer.complete(Result.accepted(queue.name()))));
  }

  /** Validates a change, and continues with the record that the change would produce now. */
  private <T> CompletionStage<Result<T>> prepared(
      SettingsChange change, BiConsumer<SettingsRecord, CompletableFuture<Result<T>>> then) {
    return calls.admit(
        SettingsValidator.change(change, checks),
        answer ->
            executor.execute(
                () -> {
                  SettingsRecord present = config.settings(change.target());
                  SettingsRecord next =
                      present.with(exists(change.target()) ? change.ifQueueExists() : change);
                  Rejection problem = check(change, present, next);
                  if (problem == null) {
                    then.accept(next, answer);
                  } else {
                    answer.complete(Result.rejected(problem));
                  }
                }));
  }

  private @Nullable Rejection check(
      SettingsChange change, SettingsRecord present, SettingsRecord next) {
    Target target = change.target();
    Rejection problem = SettingsValidator.burst(change, next.effective(parentOf(target)));
    if (problem == null && change.createsQueue() && queues.find(target.queue()) == null) {
      problem = RequestValidator.newQueueName("target.queue", target.queue());
    }
    if (problem == null && target.kind() == Target.Kind.QUEUE) {
      ChangeSettings.Invalid invalid = SettingsRules.check(next, config::settings);
      problem = invalid == null ? memoryLimit.check(change, next) : rejection(change, invalid);
    }
    ChangeSettings.CrossGroup foreign = group.catalogue().owners().foreignName(next, group.id());
    if (problem == null && foreign != null) {
      problem = isOwn(target) ? rejection(foreign) : ROUTE_AGAIN;
    }
    Settings installed = (change.isOverride() ? present.overridden() : present.declared()).values();
    for (Setting script : change.settings().only(Setting::isScript).present()) {
      if (problem == null && !change.settings().text(script).equals(installed.text(script))) {
        problem = scriptCheck.compile(change, script);
      }
    }
    return problem;
  }

  private boolean isOwn(Target target) {
    return group.catalogue().foreign(target) == null;
  }

  private static Rejection rejection(ChangeSettings.CrossGroup foreign) {
    return new Rejection.CrossGroup(foreign.name(), foreign.owner(), foreign.own());
  }

  private static Rejection rejection(SettingsChange change, ChangeSettings.Invalid invalid) {
    return new Rejection.InvalidArgument(
        SettingsValidator.fieldOf(change, invalid.setting()), invalid.problem());
  }

  /** Commits a valid change. Completes the answer only if the change is rejected. */
  <T> void commit(
      SettingsChange change,
      CompletableFuture<Result<T>> answer,
      Consumer<ChangeSettings.Changed> onChanged) {
    String queue = change.target().queue();
    PendingCatalogueCommand<ChangeSettings.Changed> call =
        new PendingCatalogueCommand<>(
            new ChangeSettings(change, configLimits),
            change.target().name().length()
                + change.rateText().length()
                + String.join("", change.clearEntries()).length()
                + length(change.settings()),
            (answered, outcome) -> {
              switch ((ChangeSettings.Outcome) outcome) {
                case ChangeSettings.Changed changed -> answered.accept(changed);
                case ChangeSettings.WrongGroup() -> answered.refused(ROUTE_AGAIN);
                case ChangeSettings.CrossGroup foreign -> answered.refused(rejection(foreign));
                case ChangeSettings.NeedsOwnGroup(var name) -> {
                  var _ =
                      coordinator
                          .get()
                          .createGroupFor(name)
                          .thenAccept(
                              created ->
                                  answered.refused(
                                      created instanceof Result.Rejected<Done>(var reason)
                                          ? reason
                                          : ROUTE_AGAIN));
                }
                case ChangeSettings.NameTaken() ->
                    answered.refused(new Rejection.QueueAlreadyExists(queue));
                case ChangeSettings.Invalid invalid -> answered.refused(rejection(change, invalid));
                case CommandOutcome.QueueNotFound() ->
                    answered.refused(new Rejection.QueueNotFound(queue));
                case SetConfig.LimitReached(var limit) ->
                    answered.refused(
                        ConfigService.full(limit, configLimits, change.isRestricted()));
              }
            });
    group.submit(call);
    CompletionStage<Void> _ =
        call.thenAccept(
            result -> {
              switch (result) {
                case Result.Accepted<ChangeSettings.Changed>(var changed) ->
                    onChanged.accept(changed);
                case Result.Rejected<ChangeSettings.Changed>(var reason) ->
                    answer.complete(Result.rejected(reason));
              }
            });
  }

  @Override
  public CompletionStage<Result<View>> get(Target target) {
    return calls.admit(
        SettingsValidator.target(target, false),
        answer -> {
          if (exists(target)) {
            answer(config.settings(target), parentOf(target), true, answer);
          } else {
            answer.complete(Result.rejected(new Rejection.QueueNotFound(target.queue())));
          }
        });
  }

  @Override
  public CompletionStage<Result<List<Description>>> describe(String queue, boolean hasCounts) {
    if (queue.isEmpty() && !hasCounts) {
      return calls.admit(
          null, answer -> executor.execute(() -> answer.complete(Result.accepted(describeAll()))));
    }
    return calls.admit(
        RequestValidator.existingQueue("queue", queue),
        answer -> {
          QueueDescriptor found = queues.find(queue);
          if (found == null) {
            answer.complete(Result.rejected(new Rejection.QueueNotFound(queue)));
          } else if (hasCounts) {
            CompletableFuture<Void> _ =
                group
                    .<Optional<QueueCounts>>ask(queries -> queries.counts(found.id()))
                    .thenAccept(
                        counted ->
                            answer.complete(counted.map(it -> describe(found, it.orElse(null)))));
          } else {
            answer.complete(Result.accepted(describe(found, null)));
          }
        });
  }

  private List<Description> describe(QueueDescriptor queue, @Nullable QueueCounts counts) {
    Settings visible =
        defaults(Target.Kind.QUEUE)
            .withAll(queue.settings())
            .only(each -> !each.requiresGlobalAdmin() && !each.isScript() && each != Setting.TAGS);
    return List.of(new Description(queue.name(), queue.deadLetterQueue(), visible, counts));
  }

  private List<Description> describeAll() {
    return queues.all().stream()
        .map(each -> new Description(each.name(), each.deadLetterQueue(), Settings.NONE, null))
        .sorted(Comparator.comparing(Description::name))
        .toList();
  }

  private void answer(
      SettingsRecord record,
      SettingsRecord parent,
      boolean hasStatus,
      CompletableFuture<Result<View>> answer) {
    executor.execute(
        () -> {
          List<ScriptStatus> status = hasStatus ? statusOf(record.target()) : List.of();
          answer.complete(Result.accepted(view(record, parent, status)));
        });
  }

  /** Compiles and tests the scripts that have not run yet. */
  private List<ScriptStatus> statusOf(Target target) {
    QueueDescriptor queue = target.kind() == Target.Kind.QUEUE ? queues.find(target.queue()) : null;
    return queue == null
        ? List.of()
        : Stream.concat(Stream.ofNullable(queue.onEnqueue()), Stream.ofNullable(queue.onFailure()))
            .map(scripts::status)
            .toList();
  }

  private Settings defaults(Target.Kind kind) {
    Settings defaults = Settings.NONE;
    for (Setting setting : Setting.all()) {
      Object value =
          setting == Setting.MAX_ATTEMPTS
              ? Long.valueOf(group.catalogue().defaultMaxAttempts())
              : setting.defaultValue();
      if (value != null && setting.appliesTo(kind)) {
        defaults = defaults.with(setting, value);
      }
    }
    return defaults;
  }

  private View view(SettingsRecord record, SettingsRecord parent, List<ScriptStatus> status) {
    Settings effective = defaults(record.target().kind()).withAll(record.effective(parent));
    return new View(
        record.target(),
        record.declared().values(),
        record.overridden().values(),
        parent.own().flag(Setting.PAUSED) ? effective.with(Setting.PAUSED, true) : effective,
        status);
  }

  @Override
  public CompletionStage<Result<Page>> list(
      String queue, Predicate<Target> filter, String pageToken) {
    Optional<Target> start = Page.startOf(pageToken);
    Rejection problem = null;
    if (!queue.isEmpty() && queues.find(queue) == null) {
      problem = RequestValidator.existingQueue("queue", queue);
      problem = problem == null ? new Rejection.QueueNotFound(queue) : problem;
    } else if (start.isEmpty() && !pageToken.isEmpty()) {
      problem =
          new Rejection.InvalidArgument(
              "page_token", "must be empty, or the next_page_token of the previous response");
    }
    Target first = start.orElse(Target.ofQueue(queue));
    Predicate<Target> isListed = filter.and(each -> queue.isEmpty() || each.queue().equals(queue));
    return calls.admit(
        problem,
        answer -> executor.execute(() -> answer.complete(Result.accepted(page(first, isListed)))));
  }

  private Page page(Target first, Predicate<Target> isListed) {
    TreeSet<Target> targets = new TreeSet<>();
    config.targetsFrom(first).stream()
        .filter(isListed.and(this::exists))
        .limit(PAGE_TARGETS_MAX + 1)
        .forEach(targets::add);
    queues.all().stream()
        .map(each -> Target.ofQueue(each.name()))
        .filter(isListed.and(each -> each.compareTo(first) >= 0))
        .forEach(targets::add);
    List<View> views = new ArrayList<>();
    long characters = 0;
    for (Target target : targets) {
      if (views.size() == PAGE_TARGETS_MAX || characters > PAGE_CHARACTERS_MAX) {
        return new Page(views, Page.tokenOf(target));
      }
      View view = view(config.settings(target), parentOf(target), List.of());
      views.add(view);
      characters += target.name().length() + length(view.declared()) + length(view.overridden());
    }
    return new Page(views, "");
  }

  private boolean exists(Target target) {
    return target.kind() == Target.Kind.LIMIT || queues.find(target.queue()) != null;
  }

  private SettingsRecord parentOf(Target target) {
    return config.settings(target.parent());
  }

  /** Approximate size of values in characters. */
  private static int length(Settings settings) {
    return settings.present().stream()
        .mapToInt(setting -> Long.BYTES + settings.value(setting).toString().length())
        .sum();
  }
}
