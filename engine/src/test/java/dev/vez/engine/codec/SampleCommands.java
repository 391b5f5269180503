package dev.vez.engine.codec;

import dev.vez.domain.access.Grant;
import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.EraseTenant;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RaiseMachineVersion;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.RemoveMember;
import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.command.RevokeApiKey;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.command.SetApiKeyGrants;
import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.SweepTask;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Commands of every kind. The first ones have different values in all fields, so that tests notice
 * if two are confused. The others have absent, empty or extreme values.
 */
public final class SampleCommands {

  private static final QueueId QUEUE = new QueueId(11, 12);
  private static final MessageId MESSAGE = new MessageId(13, Long.MIN_VALUE);
  private static final LeaseId LEASE = new LeaseId(14, 15);
  private static final ConsumerId CONSUMER = new ConsumerId(16, 17);
  private static final MessagePosition POSITION = new MessagePosition(18, 19);
  private static final List<LeasedMessage> LEASED =
      List.of(
          new LeasedMessage(MESSAGE, LEASE), new LeasedMessage(new MessageId(0, -1), LeaseId.NONE));
  private static final WorkReport REPORT =
      new WorkReport(20, List.of(new LimitAmount("llm:tokens", 21), new LimitAmount("calls", 0)));

  private SampleCommands() {}

  public static List<Command> all() {
    return Stream.of(ofMessages(), ofConsumers(), ofMaintenance(), ofCatalogue())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Command> ofMessages() {
    NewMessage full =
        new NewMessage(
                MESSAGE,
                "tenant-\u00e9\u0000",
                22,
                List.of("a", "", "c"),
                List.of(1, 23, 24),
                25,
                Bytes.wrap(new byte[] {0, 1, 2, 3}, 1, 2),
                "order-1")
            .with(
                new Publication.Message(70, 71, "invoice-3", 72)
                    .withBatch(new BatchRef(QUEUE, "import", MESSAGE)));
    Bytes result = Bytes.wrap(new byte[] {0, -1, 2, 3}, 1, 2);
    NewMessage empty = new NewMessage(new MessageId(0, 0), "", 1, List.of(), 0, Bytes.EMPTY);
    NewMessage large = new NewMessage(MESSAGE, "a", 1, List.of(), 0, Bytes.wrap(new byte[300]));
    return List.of(
        new PublishMessages(
            QUEUE,
            List.of(full, empty, large, full),
            26,
            new RetryKey("retry", 41, List.of(0, 2, 3, 200))),
        new PublishMessages(QUEUE, List.of()),
        new PublishMessages(QUEUE, List.of(empty), 96, null, /* isBound= */ true),
        new AckMessages(QUEUE, LEASED, List.of(REPORT, WorkReport.NONE)),
        new AckMessages(QUEUE, LEASED),
        new AckAndPublish(
            QUEUE,
            LEASED.getFirst(),
            REPORT,
            List.of(
                new PublishMessages(QUEUE, List.of(large), 74),
                new PublishMessages(QUEUE, List.of(empty, full))),
            new AckReturnedMessage(QUEUE, MESSAGE, "a", new MessagePosition(93, 94), Place.of(95))),
        new CloseBatch(new BatchRef(QUEUE, "import", MESSAGE), true),
        nack(new NackVerdict.Retry(27), FailedAttempt.Kind.EXPIRED, REPORT),
        nack(new NackVerdict.Pause(28, "llm"), FailedAttempt.Kind.DISCONNECTED, WorkReport.NONE),
        nack(new NackVerdict.Snooze(33), FailedAttempt.Kind.NACKED, REPORT),
        nack(new NackVerdict.Pause(0, null, true), FailedAttempt.Kind.NACKED, REPORT),
        nack(new NackVerdict.Retry(27, true), FailedAttempt.Kind.NACKED, REPORT),
        nack(new NackVerdict.Pause(0, null, true, true), FailedAttempt.Kind.NACKED, REPORT),
        nack(new NackVerdict.Backoff(), FailedAttempt.Kind.NACKED, WorkReport.NONE),
        nack(new NackVerdict.DeadLetter(), FailedAttempt.Kind.NACKED, WorkReport.NONE),
        new ExtendLease(QUEUE, MESSAGE, LEASE, 29, true),
        new StopJob(QUEUE, MESSAGE, true),
        new EraseTenant("acme"),
        new ExtendLease(QUEUE, MESSAGE, LEASE, 29, false, Bytes.EMPTY),
        new ExtendLease(QUEUE, MESSAGE, LEASE, 29, false, result),
        new AckMessages(QUEUE, LEASED, List.of(new WorkReport(80, List.of(), result), REPORT)),
        new AckReturnedMessage(
            QUEUE, MESSAGE, "acme", new MessagePosition(7, 3), Place.PENDING, result),
        new PublishMessages(
            QUEUE,
            List.of(
                empty.with(
                    new Publication.Schedule(
                        "nightly", new Recurrence(81, "0 2 * * *", "Asia/Tokyo"), 82, -1)),
                empty.with(
                    new Publication.FollowUp(
                        "rows", 73, 74, new BatchRef(QUEUE, "import", MESSAGE), true)),
                empty.with(new Publication.Message(0, 0, "doc", 0, 83, null, OnConflict.REPLACE)))),
        new RunSchedules(
            QUEUE,
            List.of(
                new RunSchedules.Answer(
                    "nightly",
                    POSITION,
                    84,
                    empty.with(new Publication.Message(85, 86, "", 0)),
                    87,
                    88,
                    97),
                new RunSchedules.Answer("hourly", POSITION, 89, null, 90, -91, 0)),
            92),
        new ChangeMessage(
            QUEUE,
            MESSAGE,
            "acme",
            new MessagePosition(7, 3),
            Place.of(9_000),
            ChangeMessage.Action.RETRY),
        new PauseDeliveries(QUEUE, "acme", "import", 600_000, 4_096),
        new ReleaseLeases(QUEUE, LEASED, ReleaseLeases.Cause.EXPIRY),
        new ReleaseLeases(QUEUE, LEASED, ReleaseLeases.Cause.DISCONNECT),
        new FailLeases(QUEUE, LEASED, FailedAttempt.Kind.DISCONNECTED, true),
        new FailLeases(QUEUE, LEASED, FailedAttempt.Kind.EXPIRED, false, "worker-1"),
        new FailLeases(QUEUE, LEASED, FailedAttempt.Kind.DISCONNECTED, false, ""),
        new NackMessage(
            QUEUE,
            MESSAGE,
            LEASE,
            new NackVerdict.Decline(true),
            "",
            32,
            FailedAttempt.Kind.NACKED,
            WorkReport.NONE,
            "",
            true,
            "report",
            -1),
        new NackMessage(
            QUEUE,
            MESSAGE,
            LEASE,
            new NackVerdict.Backoff(),
            "",
            32,
            FailedAttempt.Kind.NACKED,
            WorkReport.NONE,
            "",
            false,
            "",
            98),
        new NackMessage(
            QUEUE,
            MESSAGE,
            LEASE,
            new NackVerdict.Backoff(),
            "",
            32,
            FailedAttempt.Kind.NACKED,
            WorkReport.NONE,
            "",
            false,
            "",
            0),
        new PublishMessages(
            QUEUE,
            List.of(
                empty.with(new Tracking("owner", "mail")),
                empty.with(new Tracking("", "")),
                empty.with(new Publication.Message(0, 0, "", 0, 99, null, OnConflict.FAIL)),
                empty.with(
                    new Publication.Message(
                        0, 0, "doc", 0, 0, null, OnConflict.REPLACE_ANY_TYPE)))),
        new CancelMessages(
            QUEUE,
            List.of(JobRef.ofId(MESSAGE), new JobRef("invoice-4", new MessageId(0, 0), "acme"))),
        new KeepLeases(QUEUE, LEASED, 30, true),
        new AckReturnedMessage(QUEUE, MESSAGE, "tenant", POSITION, Place.of(31)),
        CancelMessages.ofKeys(QUEUE, List.of("invoice-1", "invoice-2")));
  }

  private static NackMessage nack(NackVerdict verdict, FailedAttempt.Kind kind, WorkReport report) {
    return new NackMessage(QUEUE, MESSAGE, LEASE, verdict, "no luck", 32, kind, report);
  }

  private static List<Command> ofConsumers() {
    return List.of(
        new BecomeLeader(new GroupSettings(33, 34, 35, 36, 37, 38, 39, 1_040), 42),
        new RaiseMachineVersion(43),
        new SetClockOffset(-36_000_000),
        new Tick(),
        new AttachConsumer(QUEUE, CONSUMER, 44),
        new DetachConsumer(QUEUE, CONSUMER, LEASE),
        new GrantCredit(QUEUE, CONSUMER, Long.MAX_VALUE, LEASE));
  }

  private static List<Command> ofMaintenance() {
    return List.of(
        new StartSweep(
            QUEUE, new SweepTask.Redrive(new QueueId(47, 48), 49, "tenant", "error", 50)),
        new StartSweep(QUEUE, new SweepTask.Redrive(QUEUE, 0, null, null, 0)),
        new PauseRedrive(QUEUE, 51),
        new StartSweep(QUEUE, new SweepTask.Purge("tenant", 52)),
        new StartSweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE)),
        new StartSweep(QUEUE, SweepTask.Purge.cancelling("tenant")),
        new StartSweep(QUEUE, new SweepTask.Retry("acme", "lane", "timeout")),
        new ChangeBatch(QUEUE, "import", new MessageId(1, 2), ChangeBatch.Action.RELEASE),
        new ChangeBatch(QUEUE, "import", null, ChangeBatch.Action.CANCEL),
        new ChangeSchedule(QUEUE, "nightly", ChangeSchedule.Action.PAUSE),
        new DeclareSchedules(
            QUEUE,
            List.of(
                new NewMessage(
                        new MessageId(3, 4), "acme", 1, List.of(), 5, Bytes.wrap(new byte[] {6}))
                    .with(new Publication.Schedule("nightly", Recurrence.every(7_000), 8, 9))),
            10,
            -11,
            DeclareSchedules.Mode.DECLARE),
        new DeclareSchedules(
            QUEUE, List.of(), PublishMessages.UNLIMITED, 12, DeclareSchedules.Mode.RENEW),
        new DeclareSchedules(QUEUE, List.of(), 0, 13, DeclareSchedules.Mode.FORCE),
        new PublishMessages(
            QUEUE,
            List.of(
                new NewMessage(MESSAGE, "acme", 1, List.of(), 5, Bytes.EMPTY)
                    .with(
                        new Publication.Schedule(
                            "monthly", new Recurrence(0, "0 2 L * *", "", 7, 6, 14), 8, 9)))));
  }

  private static List<Command> ofCatalogue() {
    ApiKeyRecord key =
        new ApiKeyRecord(
            "key-1",
            "billing",
            Bytes.wrap("0123456789abcdef0123456789ABCDEF".getBytes(StandardCharsets.UTF_8)),
            61,
            62,
            true,
            List.of(new Grant(Grant.Kind.PRODUCE, "*")),
            "key-2",
            "key-3",
            "",
            64);
    ConfigLimits limits = new ConfigLimits(69, 70);
    Settings settings =
        Settings.of(Setting.RATE, 63)
            .with(Setting.ON_ENQUEUE, "")
            .with(Setting.SHARED_LIMITS, List.of("a", "b"))
            .with(Setting.RETRY_DELAYS, List.of(0L, 77L));
    return List.of(
        new ChangeSettings(SettingsChange.declare(Target.ofQueue("orders"), Settings.NONE), limits),
        new ChangeSettings(
            new SettingsChange(
                Target.ofTenant("orders", "tenant"),
                SettingsChange.Mode.OVERRIDE,
                settings,
                List.of(Setting.WEIGHT),
                "64",
                "key-1"),
            limits),
        new DeleteQueue("orders"),
        new SetConfig("key", "value", limits),
        new AddMember(new MemberRecord(73, "f-1", "n3:5556", "n3:5555", MemberRecord.Role.LEARNER)),
        new RemoveMember(74, true, 5),
        new CreateApiKey(key, 75),
        new RevokeApiKey("key-1", true, "key-2"),
        new SetApiKeyGrants(
            "key-1",
            List.of(new Grant(Grant.Kind.CONSUME, "orders"), new Grant(Grant.Kind.ADMIN, "a.*")),
            List.of("orders.*", "*"),
            "key-2",
            76),
        new RequireAuthentication(true, "key-1"),
        new GroupCommand.UpdateCapacity(8, List.of(new GroupCommand.Candidate(2, 16))),
        new GroupCommand.CreateGroup(
            "billing",
            new NamePatterns(List.of("billing-*"), List.of("stripe:*")),
            List.of(3L, 1L, 2L),
            List.of(new GroupCommand.Candidate(2, 16))),
        new GroupCommand.AddPatterns("billing", NamePatterns.ofQueues("invoices")),
        new GroupCommand.MoveGroup(
            "billing", List.of(4L, 5L, 6L), List.of(new GroupCommand.Candidate(4, 8))),
        new GroupCommand.ReleaseReplica(3, 1, 40),
        new GroupCommand.RemoveGroup(3, true),
        new GroupCommand.AdvanceFence(90, GroupSettings.DEFAULT, 1),
        new GroupCommand.CloseGroup(true));
  }
}
