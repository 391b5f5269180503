package dev.vez.simulation.mutant;

import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.RevokeApiKey;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import dev.vez.simulation.workload.Scenario;
import dev.vez.simulation.world.NodeFactory;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Brokers that apply other commands than their log contains, identically on all nodes. */
final class EntryMutants {

  private EntryMutants() {}

  static List<Mutant> all() {
    return Stream.of(leases(), failures(), publishes(), settings(), cluster())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Mutant> leases() {
    return List.of(
        new Mutant(
                Invariant.AT_MOST_ONE_LIVE_LEASE,
                "extension-forgotten",
                "An extended lease expires at once.",
                Wrappers.commands(
                    ExtendLease.class,
                    it -> new ExtendLease(it.queue(), it.message(), it.lease(), 1)))
            .when(it -> it.manners().extendPercent() > 0),
        new Mutant(
            Invariant.CREDIT_KEPT,
            "credit-doubled",
            "A consumer starts with twice its credit.",
            Wrappers.commands(
                AttachConsumer.class,
                it -> new AttachConsumer(it.queue(), it.consumer(), it.creditUpTo() * 2))),
        new Mutant(
                Invariant.JOB_DONE_ONCE,
                "running-jobs-released",
                "When a connection breaks, other workers get the jobs that are still running.",
                Wrappers.commands(
                    KeepLeases.class,
                    it -> it.isDisconnected() ? new ReleaseLeases(it.queue(), it.messages()) : it))
            .when(it -> it.workers() != null));
  }

  private static List<Mutant> failures() {
    return List.of(
        new Mutant(
            Invariant.ATTEMPTS_ONLY_GROW,
            "failure-not-counted",
            "A nack does not count as an attempt.",
            verdicts(_ -> new NackVerdict.Snooze(1_000))),
        new Mutant(
                Invariant.SETBACKS_EXACT,
                "loss-uses-attempt",
                "Losing a worker uses up an attempt of each job that it was running.",
                Wrappers.commands(
                    FailLeases.class,
                    it ->
                        new FailLeases(
                            it.queue(), it.messages(), it.kind(), /* awaitsVerdict= */ false)))
            .needing(Feature.BAD_JOBS),
        new Mutant(
            Invariant.DELAY_KEPT,
            "retry-delay-ignored",
            "A failed message is retried at once.",
            verdicts(_ -> NackVerdict.Retry.AT_ONCE)),
        new Mutant(
            Invariant.DEAD_LETTERS_MOVE,
            "dead-letter-retried",
            "A message is retried although its worker or script has given up.",
            verdicts(it -> it instanceof NackVerdict.DeadLetter ? NackVerdict.Retry.AT_ONCE : it)),
        new Mutant(
                Invariant.PAUSE_KEPT,
                "pause-too-short",
                "The pause that a worker or a script requests lasts for a millisecond.",
                verdicts(
                    verdict ->
                        verdict instanceof NackVerdict.Pause it
                            ? new NackVerdict.Pause(1, it.sharedLimit(), it.isFromWorker())
                            : verdict))
            .when(it -> it.consumers() > 0 && it.manners().verdictPercent() > 0),
        new Mutant(
            Invariant.PAUSE_BOUNDED,
            "pause-uncapped",
            "Each nack pauses a shared limit for an hour.",
            Wrappers.proposing(
                NackMessage.class,
                it ->
                    it.judged(
                        it.lease(),
                        new NackVerdict.Pause(3_600_000, "shared", /* isFromWorker= */ true)))),
        new Mutant(
                Invariant.FAILING_JOB_GIVEN_UP,
                "attempts-without-limit",
                "A job that always fails is retried forever.",
                verdicts(_ -> new NackVerdict.Snooze(1_000)))
            .when(it -> it.workers() != null),
        new Mutant(
                Invariant.WORKING_JOB_KEPT,
                "first-failure-final",
                "A job becomes a dead letter after its first failure.",
                verdicts(_ -> new NackVerdict.DeadLetter()))
            .when(it -> it.workers() != null));
  }

  private static List<Mutant> publishes() {
    return List.of(
        new Mutant(
            Invariant.MESSAGE_UNCHANGED,
            "tenant-ignored",
            "All messages get the default tenant.",
            publishing(
                it ->
                    new NewMessage(
                        "default",
                        it.metadata(),
                        it.payload(),
                        it.idempotencyKey(),
                        it.publication()))),
        new Mutant(
                Invariant.FAIRNESS_BOUND,
                "turn-never-ends",
                "A tenant keeps its turn for a thousand messages.",
                publishing(
                    it ->
                        with(
                            it,
                            it.metadata()
                                .withWeightAndLimits(
                                    1_000, it.metadata().sharedLimits(), it.metadata().amounts()))))
            .when(
                it ->
                    it.consumers() == 1
                        && it.sharedLimits().isEmpty()
                        && it.manners().verdictPercent() == 0
                        && !it.hasTenantSettings()),
        new Mutant(
                Invariant.EXPIRED_NOT_DELIVERED,
                "ttl-ignored",
                "Messages never expire.",
                options(it -> with(it, 0, it.onConflict())))
            .when(Scenario::hasSchedules),
        new Mutant(
                Invariant.KEY_OF_NEWEST,
                "cancellation-ignored",
                "A message that was cancelled by its unique key is delivered.",
                Wrappers.commands(
                    CancelMessages.class,
                    it ->
                        CancelMessages.ofKeys(
                            it.queue(),
                            it.jobs().stream().map(job -> job.uniqueKey() + "-other").toList())))
            .when(Scenario::hasSchedules),
        new Mutant(
                Invariant.ID_NAMES_ONE_JOB,
                "id-of-any-tenant",
                "A cancellation by ID also finds the jobs of other tenants.",
                Wrappers.commands(
                    CancelMessages.class,
                    it ->
                        new CancelMessages(
                            it.queue(),
                            it.jobs().stream()
                                .map(job -> new JobRef(job.uniqueKey(), job.id(), ""))
                                .toList())))
            .needing(Feature.RESULTS),
        new Mutant(
                Invariant.SKIP_KEEPS_REQUEST,
                "skip-forgets-request",
                "The holder of a key still expires, although the job that it skips would not.",
                options(
                    it -> it.onConflict() == OnConflict.SKIP ? with(it, 1, OnConflict.SKIP) : it))
            .needing(Feature.RESULTS),
        new Mutant(
                Invariant.NEWEST_DECLARATION_APPLIES,
                "last-declaration-wins",
                "Any process that declares its schedules overrides a newer release.",
                Wrappers.commands(
                    DeclareSchedules.class,
                    it ->
                        new DeclareSchedules(
                            it.queue(),
                            it.schedules(),
                            it.tenantBytesMax(),
                            it.hash(),
                            DeclareSchedules.Mode.FORCE)))
            .needing(Feature.SCHEDULES, Feature.REPAIRS),
        new Mutant(
                Invariant.CONFLICTS_EXACT,
                "conflict-always-replaces",
                "A publish replaces the holder of its key, whatever it has asked for.",
                options(
                    it ->
                        it.uniqueKey().isEmpty()
                            ? it
                            : with(it, it.ttlMillis(), OnConflict.REPLACE)))
            .needing(Feature.RESULTS),
        new Mutant(
                Invariant.BATCHES_EXACT,
                "member-not-counted",
                "A follow-up does not wait for the members that a producer has added.",
                options(it -> it.withBatch(null)))
            .needing(Feature.BATCHES),
        new Mutant(
                Invariant.CANCELLATION_FINAL,
                "cancelled-batch-runs",
                "Cancelling a batch only closes it.",
                Wrappers.commands(
                    CloseBatch.class, it -> new CloseBatch(it.batch(), /* isCancelled= */ false)))
            .needing(Feature.BATCHES),
        new Mutant(
                Invariant.SCHEDULES_ON_TIME,
                "schedule-postponed",
                "A schedule starts a minute late.",
                publishing(
                    message ->
                        message.publication() instanceof Publication.Schedule it
                            ? message.with(with(it, it.rule(), it.firstDelayMillis() + 60_000))
                            : message))
            .needing(Feature.SCHEDULES),
        new Mutant(
                Invariant.LANE_ORDER_KEPT,
                "lane-ignored",
                "A message does not join the lane that its producer or script has chosen.",
                Wrappers.proposing(
                    PublishMessages.class,
                    each(it -> with(it, it.metadata().inLane("", MessagePosition.NONE)))))
            .needing(Feature.LANES));
  }

  private static List<Mutant> settings() {
    return List.of(
        new Mutant(
                Invariant.CONCURRENCY_NEVER_EXCEEDED,
                "concurrency-limit-too-high",
                "A concurrency limit is ten times its setting.",
                Wrappers.commands(ChangeSettings.class, tenfold(Setting.CONCURRENCY)))
            .when(Scenario::hasTenantSettings),
        new Mutant(
                Invariant.THROTTLE_NEVER_EXCEEDED,
                "rate-limit-too-high",
                "A shared limit allows ten times its rate.",
                Wrappers.commands(ChangeSettings.class, tenfold(Setting.RATE)))
            .when(Scenario::isAboutLimits),
        new Mutant(
                Invariant.ACCEPTED_CONFIG_STAYS,
                "wrong-rate-stored",
                "The broker stores and lists ten times the rate that was set.",
                Wrappers.proposing(ChangeSettings.class, tenfold(Setting.RATE)))
            .when(it -> !it.sharedLimits().isEmpty()),
        new Mutant(
                Invariant.OVERRIDES_WIN,
                "declaration-overrides",
                "A declaration replaces the limits that an operator has set.",
                Wrappers.commands(
                    ChangeSettings.class,
                    changing(
                        it ->
                            it.mode() == SettingsChange.Mode.DECLARE
                                ? SettingsChange.override(it.target(), it.settings())
                                : it)))
            .when(Scenario::hasTenantSettings),
        new Mutant(
                Invariant.LANE_LIMITS_KEPT,
                "lane-pause-too-short",
                "The pause of a lane lasts for a millisecond.",
                Wrappers.commands(
                    PauseDeliveries.class,
                    it ->
                        new PauseDeliveries(
                            it.queue(), it.tenant(), it.lane(), 1, it.tenantBytesMax())))
            .needing(Feature.LANES),
        new Mutant(
                Invariant.REVOKED_KEY_REJECTED,
                "revocation-ignored",
                "A revocation does not find its API key.",
                Wrappers.commands(
                    RevokeApiKey.class,
                    it -> new RevokeApiKey("other", it.bySuperadmin(), it.callerId())))
            .when(Scenario::isRouted));
  }

  private static List<Mutant> cluster() {
    return List.of(
        new Mutant(
                Invariant.STALE_TERM_HAS_NO_EFFECT,
                "stale-term-applied",
                "An entry of a deposed leader is applied.",
                Wrappers.entries(
                    (it, term) ->
                        new Proposal(term, it.sequence(), it.logTimeMicros(), it.commands())))
            .when(it -> it.nodes() > 1 && it.cluster().consensus().proposalLateOneIn() > 0),
        new Mutant(
                Invariant.READABLE_BY_OLD_NODES,
                "jitter-before-upgrade",
                "Jitter enters the log before all nodes support it.",
                Wrappers.proposing(PublishMessages.class, each(EntryMutants::withJitter)))
            .needing(Feature.SCHEDULES)
            .when(Scenario::isUpgraded),
        new Mutant(
                Invariant.NAME_IN_ONE_GROUP,
                "foreign-limit-used",
                "Messages of all Raft groups use a shared limit that belongs to one of them.",
                publishing(
                    it ->
                        with(
                            it,
                            it.metadata().withWeightAndLimits(1, List.of("shared"), List.of()))))
            .needing(Feature.GROUPS),
        new Mutant(
                Invariant.GROUP_CHANGES_COMPLETE,
                "group-never-removed",
                "A deleted Raft group is closed, but stays in the directory.",
                Wrappers.commands(
                    GroupCommand.RemoveGroup.class,
                    it -> new GroupCommand.RemoveGroup(it.group() + 1_000, it.isForced())))
            .whenGroups(it -> it.churnEveryMillis() > 0));
  }

  private static NodeFactory verdicts(UnaryOperator<NackVerdict> change) {
    return Wrappers.commands(
        NackMessage.class, nack -> nack.judged(nack.lease(), change.apply(nack.verdict())));
  }

  private static Function<ChangeSettings, Command> changing(UnaryOperator<SettingsChange> change) {
    return it -> new ChangeSettings(change.apply(it.change()), it.limits());
  }

  private static Function<ChangeSettings, Command> tenfold(Setting setting) {
    return changing(
        it ->
            it.settings().has(setting)
                ? new SettingsChange(
                    it.target(),
                    it.mode(),
                    it.settings().with(setting, it.settings().number(setting) * 10),
                    it.clear(),
                    it.rateText(),
                    it.clientId())
                : it);
  }

  private static NodeFactory publishing(UnaryOperator<NewMessage> change) {
    return Wrappers.commands(PublishMessages.class, each(change));
  }

  private static NodeFactory options(UnaryOperator<Publication.Message> change) {
    return publishing(
        message ->
            message.publication() instanceof Publication.Message options
                ? message.with(change.apply(options))
                : message);
  }

  private static Function<PublishMessages, Command> each(UnaryOperator<NewMessage> change) {
    return publish -> publish.with(publish.messages().stream().map(change).toList());
  }

  private static NewMessage withJitter(NewMessage message) {
    return message.publication() instanceof Publication.Schedule it
        ? message.with(with(it, it.rule().withJitter(1), it.firstDelayMillis()))
        : message;
  }

  private static NewMessage with(NewMessage it, MessageMetadata metadata) {
    return new NewMessage(
        it.tenant(), metadata, it.payload(), it.idempotencyKey(), it.publication());
  }

  private static Publication with(Publication.Schedule it, Recurrence rule, long firstDelayMillis) {
    return new Publication.Schedule(it.uniqueKey(), rule, firstDelayMillis, it.ttlMillis());
  }

  private static Publication.Message with(
      Publication.Message it, long ttlMillis, OnConflict onConflict) {
    return new Publication.Message(
        it.delayMillis(),
        ttlMillis,
        it.uniqueKey(),
        it.maxDelayMillis(),
        it.keepMillis(),
        it.batch(),
        onConflict);
  }
}
