package dev.vez.domain.codec;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CatalogueCommand;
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
import dev.vez.domain.command.MessageCommand;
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
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.WorkReport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Encodes the commands in the log. Fields follow the same encoding and compatibility rules as in
 * {@link RecordCodec}. Field 1 holds the command's type, and fields 2 and 3 its queue, if any.
 *
 * <p>The payloads of new messages follow the commands, so that each payload is copied only once.
 */
public final class CommandCodec {

  // Types of commands. Never reuse a number.
  private static final int BECOME_LEADER = 1;
  private static final int RAISE_MACHINE_VERSION = 2;
  private static final int TICK = 3;
  private static final int PUBLISH_MESSAGES = 4;
  private static final int ACK_MESSAGES = 5;
  private static final int NACK_MESSAGE = 6;
  private static final int EXTEND_LEASE = 7;
  private static final int RELEASE_LEASES = 8;
  private static final int FAIL_LEASES = 9;
  private static final int KEEP_LEASES = 10;
  private static final int ACK_RETURNED_MESSAGE = 11;
  private static final int ATTACH_CONSUMER = 12;
  private static final int DETACH_CONSUMER = 13;
  private static final int GRANT_CREDIT = 14;
  private static final int START_SWEEP = 15;
  private static final int PAUSE_REDRIVE = 16;
  private static final int CANCEL_MESSAGES = 18;
  private static final int STOP_JOB = 19;
  private static final int DELETE_QUEUE = 21;
  private static final int CHANGE_SETTINGS = 22;
  private static final int SET_CONFIG = 23;
  private static final int ADD_MEMBER = 24;
  private static final int REMOVE_MEMBER = 25;
  private static final int CREATE_API_KEY = 26;
  private static final int REVOKE_API_KEY = 27;
  private static final int SET_API_KEY_GRANTS = 28;
  private static final int REQUIRE_AUTHENTICATION = 29;
  private static final int GROUP_COMMAND = 60;
  private static final int CHANGE_MESSAGE = 38;
  private static final int ACK_AND_PUBLISH = 40;
  private static final int CLOSE_BATCH = 41;
  private static final int RUN_SCHEDULES = 42;
  private static final int SET_CLOCK_OFFSET = 43;
  private static final int PAUSE_DELIVERIES = 50;
  private static final int CHANGE_BATCH = 51;
  private static final int CHANGE_SCHEDULE = 52;
  private static final int DECLARE_SCHEDULES = 53;
  private static final int ERASE_TENANT = 55;

  // Types of verdicts.
  private static final int BACKOFF = 1;
  private static final int RETRY = 2;
  private static final int DEAD_LETTER = 3;
  private static final int PAUSE = 4;
  private static final int SNOOZE = 5;
  private static final int DECLINE = 6;

  // Fields of commands.
  private static final int TYPE = 1;
  private static final int PROGRESS = 30;
  private static final int RESULT = 30;
  private static final int LANE = 40;

  // Fields of a new message that hold its Publication.
  private static final int DELAY = 6;
  private static final int TTL = 8;
  private static final int UNIQUE_KEY = 10;
  private static final int MAX_DELAY = 12;
  private static final int BATCH = 20;
  private static final int TIMEOUT = 22;
  private static final int KEEP = 30;
  private static final int RULE = 32;
  private static final int ON_CONFLICT = 38;

  private CommandCodec() {}

  /**
   * Encodes commands into a new array.
   *
   * @param offset offset of the first encoded byte in the array. The bytes before it are left free
   *     for a header of the caller
   */
  public static byte[] encode(List<Command> commands, int offset) {
    FieldWriter out = new FieldWriter();
    List<Bytes> payloads = new ArrayList<>();
    for (Command command : commands) {
      int element = out.begin(1);
      write(command, out);
      out.endElement(element);
      if (command instanceof PublishMessages publish) {
        publish.messages().forEach(message -> payloads.add(message.payload()));
      } else if (command instanceof DeclareSchedules declaration) {
        declaration.schedules().forEach(message -> payloads.add(message.payload()));
      } else if (command instanceof AckAndPublish ack) {
        ack.publish()
            .forEach(each -> each.messages().forEach(message -> payloads.add(message.payload())));
      }
    }
    ByteBuffer fields = out.asByteBuffer();
    int size = fields.remaining() + payloads.stream().mapToInt(Bytes::size).sum();
    ByteBuffer encoded = ByteBuffer.allocate(offset + Integer.BYTES + size);
    encoded.position(offset).putInt(fields.remaining()).put(fields);
    payloads.forEach(each -> encoded.put(each.array(), each.offset(), each.size()));
    return encoded.array();
  }

  /**
   * Decodes commands. Their payloads share the array.
   *
   * @throws RecordFormatException if the bytes are damaged, or if this version does not know a
   *     command or one of its fields
   */
  public static List<Command> decode(Bytes encoded) {
    int size = encoded.size() < Integer.BYTES ? -1 : encoded.asByteBuffer().getInt();
    if (size < 0 || size > encoded.size() - Integer.BYTES) {
      throw new RecordFormatException("the data is truncated");
    }
    int start = encoded.offset() + Integer.BYTES;
    int end = encoded.offset() + encoded.size();
    PayloadReader payloads = new PayloadReader(encoded.array(), start + size, end);
    return RecordCodec.decode(
        Bytes.wrap(encoded.array(), start, size),
        in -> in.messages(1, command -> read(command, payloads)));
  }

  private static void write(Command command, FieldWriter out) {
    switch (command) {
      case BecomeLeader(var settings, var machineVersion) -> {
        out.number(TYPE, BECOME_LEADER).message(2, settings, RecordCodec::write);
        out.number(3, machineVersion);
      }
      case RaiseMachineVersion(var version) ->
          out.number(TYPE, RAISE_MACHINE_VERSION).number(2, version);
      case SetClockOffset(var millis) -> out.number(TYPE, SET_CLOCK_OFFSET).number(2, millis);
      case MessageCommand c -> write(c, out);
      case CatalogueCommand c -> write(c, out);
    }
  }

  private static void write(MessageCommand command, FieldWriter out) {
    switch (command) {
      case Tick() -> out.number(TYPE, TICK);
      case PublishMessages c -> {
        start(PUBLISH_MESSAGES, c.queue(), out).messages(4, c.messages(), CommandCodec::write);
        out.number(5, c.tenantBytesMax(), PublishMessages.UNLIMITED);
        if (c.retry() != null) {
          out.message(6, c.retry(), CommandCodec::write);
        }
        out.flag(8, c.isBound());
      }
      case AckMessages c -> {
        write(c.messages(), start(ACK_MESSAGES, c.queue(), out));
        out.messages(5, c.reports(), CommandCodec::write);
      }
      case AckAndPublish(var queue, var message, var report, var publish, var returned) -> {
        start(ACK_AND_PUBLISH, queue, message.id(), out);
        out.position(6, message.lease().index(), message.lease().ordinal());
        out.message(8, report, CommandCodec::write).messages(10, publish, CommandCodec::write);
        if (returned != null) {
          out.message(12, returned, CommandCodec::write);
        }
      }
      case CloseBatch(var batch, var isCancelled) -> {
        MessageCodec.writeBatch(2, batch, out.number(TYPE, CLOSE_BATCH));
        out.flag(3, isCancelled);
      }
      case NackMessage c -> {
        start(NACK_MESSAGE, c.queue(), c.message(), out);
        out.position(6, c.lease().index(), c.lease().ordinal());
        out.message(8, c.verdict(), CommandCodec::write).text(9, c.error());
        out.number(10, c.failedAtMillis()).number(11, RecordCodec.numberOf(c.kind()));
        out.message(12, c.report(), CommandCodec::write).text(13, c.stackTrace());
        out.flag(14, c.isAbandoned()).text(15, c.jobType()).number(16, c.backoffMillis(), -1);
      }
      case ExtendLease c -> {
        start(EXTEND_LEASE, c.queue(), c.message(), out)
            .position(6, c.lease().index(), c.lease().ordinal());
        out.number(8, c.durationMillis()).flag(9, c.isExact()).bytes(PROGRESS, c.progress());
      }
      case ReleaseLeases(var queue, var messages, var cause) -> {
        write(messages, start(RELEASE_LEASES, queue, out));
        out.flag(5, cause == ReleaseLeases.Cause.EXPIRY)
            .flag(6, cause == ReleaseLeases.Cause.DISCONNECT);
      }
      case FailLeases(var queue, var messages, var kind, var awaitsVerdict, var lostWorker) -> {
        write(messages, start(FAIL_LEASES, queue, out));
        out.number(5, RecordCodec.numberOf(kind)).flag(6, awaitsVerdict).optional(8, lostWorker);
      }
      case KeepLeases(var queue, var messages, var durationMillis, var isDisconnected) -> {
        write(messages, start(KEEP_LEASES, queue, out));
        out.number(5, durationMillis).flag(6, isDisconnected);
      }
      case AckReturnedMessage(
              var queue,
              var message,
              var key,
              var position,
              var place,
              var result) -> {
        start(ACK_RETURNED_MESSAGE, queue, message, out).text(6, key);
        out.position(7, position.index(), position.ordinal()).number(9, place.micros());
        out.bytes(RESULT, result.size() == 0 ? null : result).text(LANE, Place.laneOf(place));
      }
      case AttachConsumer(var queue, var consumer, var creditUpTo) ->
          start(ATTACH_CONSUMER, queue, consumer, out).number(6, creditUpTo);
      case DetachConsumer(var queue, var consumer, var sent) ->
          start(DETACH_CONSUMER, queue, consumer, out).position(6, sent.index(), sent.ordinal());
      case GrantCredit(var queue, var consumer, var creditUpTo, var sent) ->
          start(GRANT_CREDIT, queue, consumer, out)
              .number(6, creditUpTo)
              .position(7, sent.index(), sent.ordinal());
      case StartSweep(var queue, var task) ->
          start(START_SWEEP, queue, out).message(4, task, SweepCodec::write);
      case PauseRedrive(var queue, var millis) ->
          start(PAUSE_REDRIVE, queue, out).number(4, millis);
      case CancelMessages(var queue, var jobs) ->
          start(CANCEL_MESSAGES, queue, out).messages(4, jobs, CommandCodec::write);
      case StopJob(var queue, var message, var isDropped) ->
          start(STOP_JOB, queue, message, out).flag(6, isDropped);
      case ChangeMessage(var queue, var message, var key, var position, var place, var action) -> {
        start(CHANGE_MESSAGE, queue, message, out).text(6, key);
        out.position(7, position.index(), position.ordinal()).number(9, place.micros());
        out.number(10, numberOf(action)).text(LANE, Place.laneOf(place));
      }
      case ChangeBatch(var queue, var key, var followUp, var action) -> {
        MessageCodec.writeId(5, followUp, start(CHANGE_BATCH, queue, out).text(4, key));
        out.number(6, numberOf(action));
      }
      case ChangeSchedule(var queue, var key, var action) ->
          start(CHANGE_SCHEDULE, queue, out).text(4, key).number(5, numberOf(action));
      case DeclareSchedules c -> {
        start(DECLARE_SCHEDULES, c.queue(), out).messages(4, c.schedules(), CommandCodec::write);
        out.number(5, c.tenantBytesMax(), PublishMessages.UNLIMITED);
        out.fixed(6, c.hash()).number(7, numberOf(c.mode()));
      }
      case PauseDeliveries c -> {
        start(PAUSE_DELIVERIES, c.queue(), out).text(4, c.tenant()).text(5, c.lane());
        out.number(6, c.millis()).number(7, c.tenantBytesMax(), PublishMessages.UNLIMITED);
      }
      case RunSchedules c -> {
        start(RUN_SCHEDULES, c.queue(), out).messages(4, c.answers(), CommandCodec::write);
        out.number(5, c.tenantBytesMax(), PublishMessages.UNLIMITED);
      }
    }
  }

  private static void write(CatalogueCommand command, FieldWriter out) {
    switch (command) {
      case EraseTenant(var tenant) -> out.number(TYPE, ERASE_TENANT).text(2, tenant);
      case DeleteQueue(var name) -> out.number(TYPE, DELETE_QUEUE).text(2, name);
      case ChangeSettings(var change, var limits) -> {
        out.number(TYPE, CHANGE_SETTINGS).message(2, change, CatalogueCodec::write);
        out.number(4, limits.entriesMax()).number(5, limits.bytesMax());
      }
      case SetConfig(var key, var value, var limits) -> {
        out.number(TYPE, SET_CONFIG).text(2, key).text(3, value);
        out.number(4, limits.entriesMax()).number(5, limits.bytesMax());
      }
      case AddMember(var member) ->
          out.number(TYPE, ADD_MEMBER)
              .number(2, member.nodeId())
              .message(3, member, CatalogueCodec::write);
      case RemoveMember(var nodeId, var returns, var basis) ->
          out.number(TYPE, REMOVE_MEMBER).number(2, nodeId).flag(3, returns).number(4, basis);
      case CreateApiKey(var key, var keysMax) -> {
        out.number(TYPE, CREATE_API_KEY).text(2, key.id()).message(3, key, CatalogueCodec::write);
        out.number(4, keysMax);
      }
      case RevokeApiKey(var keyId, var bySuperadmin, var callerId) ->
          out.number(TYPE, REVOKE_API_KEY).text(2, keyId).flag(3, bySuperadmin).text(4, callerId);
      case SetApiKeyGrants c -> {
        out.number(TYPE, SET_API_KEY_GRANTS).text(2, c.keyId());
        CatalogueCodec.write(3, c.grants(), out);
        c.callerPatterns().forEach(pattern -> out.element(4, pattern));
        out.text(5, c.callerId()).number(6, c.keysMax());
      }
      case GroupCommand c -> GroupCodec.write(c, out.number(TYPE, GROUP_COMMAND));
      case RequireAuthentication(var isRequired, var callerId) ->
          out.number(TYPE, REQUIRE_AUTHENTICATION).flag(2, isRequired).text(3, callerId);
    }
  }

  private static Command read(FieldReader in, PayloadReader payloads) {
    return switch (in.integer(TYPE)) {
      case BECOME_LEADER ->
          new BecomeLeader(in.message(2, RecordCodec::readSettings), in.integer(3));
      case RAISE_MACHINE_VERSION -> new RaiseMachineVersion(in.integer(2));
      case SET_CLOCK_OFFSET -> new SetClockOffset(in.number(2));
      case TICK -> new Tick();
      case PUBLISH_MESSAGES ->
          new PublishMessages(
              queue(in),
              in.messages(4, message -> readMessage(message, payloads)),
              in.number(5, PublishMessages.UNLIMITED),
              in.optionalMessage(6, CommandCodec::readRetry),
              in.flag(8));
      case ACK_MESSAGES ->
          new AckMessages(queue(in), leased(in), in.messages(5, CommandCodec::readReport));
      case NACK_MESSAGE ->
          new NackMessage(
              queue(in),
              message(in),
              in.position(6, LeaseId::new),
              in.message(8, CommandCodec::readVerdict),
              in.text(9),
              in.number(10),
              in.constant(11, FailedAttempt.Kind.values(), RecordCodec::numberOf),
              in.message(12, CommandCodec::readReport),
              in.text(13),
              in.flag(14),
              in.text(15),
              in.number(16, -1));
      case EXTEND_LEASE ->
          new ExtendLease(
              queue(in),
              message(in),
              in.position(6, LeaseId::new),
              in.number(8),
              in.flag(9),
              in.bytes(PROGRESS));
      case RELEASE_LEASES ->
          new ReleaseLeases(
              queue(in),
              leased(in),
              in.flag(5)
                  ? ReleaseLeases.Cause.EXPIRY
                  : in.flag(6) ? ReleaseLeases.Cause.DISCONNECT : ReleaseLeases.Cause.REQUEST);
      case FAIL_LEASES ->
          new FailLeases(
              queue(in),
              leased(in),
              in.constant(5, FailedAttempt.Kind.values(), RecordCodec::numberOf),
              in.flag(6),
              in.optional(8));
      case KEEP_LEASES -> new KeepLeases(queue(in), leased(in), in.number(5), in.flag(6));
      case ACK_RETURNED_MESSAGE -> readLateAck(in);
      case ATTACH_CONSUMER -> new AttachConsumer(queue(in), consumer(in), in.number(6));
      case DETACH_CONSUMER ->
          new DetachConsumer(queue(in), consumer(in), in.position(6, LeaseId::new));
      case GRANT_CREDIT ->
          new GrantCredit(queue(in), consumer(in), in.number(6), in.position(7, LeaseId::new));
      case START_SWEEP -> new StartSweep(queue(in), in.message(4, SweepCodec::readTask));
      case PAUSE_REDRIVE -> new PauseRedrive(queue(in), in.integer(4));
      case ACK_AND_PUBLISH ->
          new AckAndPublish(
              queue(in),
              new LeasedMessage(message(in), in.position(6, LeaseId::new)),
              in.message(8, CommandCodec::readReport),
              in.messages(10, each -> readPublish(each, payloads)),
              in.optionalMessage(12, CommandCodec::readNestedLateAck));
      case CLOSE_BATCH ->
          new CloseBatch(
              Optional.ofNullable(MessageCodec.readBatch(2, in)).orElseThrow(CommandCodec::unknown),
              in.flag(3));
      case CANCEL_MESSAGES ->
          new CancelMessages(
              queue(in),
              in.messages(
                  4, job -> new JobRef(job.text(1), MessageCodec.readId(2, job), job.text(3))));
      case ERASE_TENANT -> new EraseTenant(in.text(2));
      case STOP_JOB -> new StopJob(queue(in), message(in), in.flag(6));
      case CHANGE_MESSAGE -> readChange(in);
      case CHANGE_BATCH ->
          new ChangeBatch(
              queue(in),
              in.text(4),
              MessageCodec.readId(5, in),
              in.constant(6, ChangeBatch.Action.values(), CommandCodec::numberOf));
      case CHANGE_SCHEDULE ->
          new ChangeSchedule(
              queue(in),
              in.text(4),
              in.constant(5, ChangeSchedule.Action.values(), CommandCodec::numberOf));
      case DECLARE_SCHEDULES ->
          new DeclareSchedules(
              queue(in),
              in.messages(4, message -> readMessage(message, payloads)),
              in.number(5, PublishMessages.UNLIMITED),
              in.fixed(6),
              in.constant(7, DeclareSchedules.Mode.values(), CommandCodec::numberOf));
      case PAUSE_DELIVERIES ->
          new PauseDeliveries(
              queue(in),
              in.text(4),
              in.text(5),
              in.number(6),
              in.number(7, PublishMessages.UNLIMITED));
      case RUN_SCHEDULES ->
          new RunSchedules(
              queue(in),
              in.messages(4, answer -> readAnswer(answer, payloads)),
              in.number(5, PublishMessages.UNLIMITED));
      case DELETE_QUEUE -> new DeleteQueue(in.text(2));
      case CHANGE_SETTINGS ->
          new ChangeSettings(in.message(2, CatalogueCodec::readChange), readLimits(in));
      case SET_CONFIG -> new SetConfig(in.text(2), in.text(3), readLimits(in));
      case ADD_MEMBER -> {
        long nodeId = in.number(2);
        yield new AddMember(in.message(3, member -> CatalogueCodec.readMember(nodeId, member)));
      }
      case REMOVE_MEMBER -> new RemoveMember(in.number(2), in.flag(3), in.number(4));
      case CREATE_API_KEY -> {
        String id = in.text(2);
        yield new CreateApiKey(
            in.message(3, key -> CatalogueCodec.readApiKey(id, key)), in.integer(4));
      }
      case REVOKE_API_KEY -> new RevokeApiKey(in.text(2), in.flag(3), in.text(4));
      case SET_API_KEY_GRANTS ->
          new SetApiKeyGrants(
              in.text(2), CatalogueCodec.readGrants(3, in), in.texts(4), in.text(5), in.integer(6));
      case GROUP_COMMAND -> GroupCodec.readCommand(in);
      case REQUIRE_AUTHENTICATION -> new RequireAuthentication(in.flag(2), in.text(3));
      default -> throw unknown();
    };
  }

  private static PublishMessages readPublish(FieldReader in, PayloadReader payloads) {
    if (read(in, payloads) instanceof PublishMessages publish) {
      return publish;
    }
    throw unknown();
  }

  /** Writes the type and the queue of a command. */
  private static FieldWriter start(int type, QueueId queue, FieldWriter out) {
    return out.number(TYPE, type).position(2, queue.index(), queue.ordinal());
  }

  private static QueueId queue(FieldReader in) {
    return in.position(2, QueueId::new);
  }

  private static FieldWriter start(int type, QueueId queue, MessageId message, FieldWriter out) {
    return start(type, queue, out).fixed(4, message.high()).fixed(5, message.low());
  }

  private static MessageId message(FieldReader in) {
    return new MessageId(in.fixed(4), in.fixed(5));
  }

  private static FieldWriter start(int type, QueueId queue, ConsumerId consumer, FieldWriter out) {
    return start(type, queue, out).number(4, consumer.term()).number(5, consumer.number());
  }

  private static ConsumerId consumer(FieldReader in) {
    return new ConsumerId(in.number(4), in.number(5));
  }

  private static void write(List<LeasedMessage> messages, FieldWriter out) {
    for (LeasedMessage message : messages) {
      int element = out.begin(4);
      out.fixed(1, message.id().high()).fixed(2, message.id().low());
      out.position(3, message.lease().index(), message.lease().ordinal()).endElement(element);
    }
  }

  private static List<LeasedMessage> leased(FieldReader in) {
    return in.messages(
        4,
        message ->
            new LeasedMessage(
                new MessageId(message.fixed(1), message.fixed(2)),
                message.position(3, LeaseId::new)));
  }

  private static void write(JobRef job, FieldWriter out) {
    MessageCodec.writeId(2, job.id(), out.text(1, job.uniqueKey()));
    out.text(3, job.owner());
  }

  private static void write(RetryKey retry, FieldWriter out) {
    out.text(1, retry.key()).number(2, retry.windowMillis());
    out.messages(3, retry.positions(), (position, to) -> to.number(1, position));
  }

  private static RetryKey readRetry(FieldReader in) {
    return new RetryKey(in.text(1), in.number(2), in.messages(3, position -> position.integer(1)));
  }

  private static void write(NewMessage message, FieldWriter out) {
    int metadata = out.text(1, message.tenant()).begin(2);
    MessageCodec.write(message.metadata(), MessagePosition.NONE, out);
    out.end(metadata);
    out.number(3, message.payload().size()).text(4, message.idempotencyKey());
    switch (message.publication()) {
      case Publication.Message p -> {
        out.number(DELAY, p.delayMillis())
            .number(TTL, p.ttlMillis())
            .text(UNIQUE_KEY, p.uniqueKey());
        MessageCodec.writeBatch(BATCH, p.batch(), out.number(MAX_DELAY, p.maxDelayMillis()));
        out.number(KEEP, p.keepMillis());
      }
      case Publication.FollowUp p -> {
        MessageCodec.writeBatch(BATCH, p.batch(), out.text(UNIQUE_KEY, p.uniqueKey()));
        out.number(TIMEOUT, p.timeoutMillis()).number(KEEP, p.keepMillis());
      }
      case Publication.Schedule p -> {
        out.number(DELAY, p.firstDelayMillis())
            .number(TTL, p.ttlMillis())
            .text(UNIQUE_KEY, p.uniqueKey());
        ScheduleCodec.writeRule(RULE, p.rule(), out);
      }
    }
    out.number(ON_CONFLICT, numberOf(message.publication().onConflict()));
  }

  private static NewMessage readMessage(FieldReader in, PayloadReader payloads) {
    return new NewMessage(
        in.text(1),
        in.message(2, metadata -> MessageCodec.read(MessagePosition.NONE, metadata)),
        payloads.next(in.integer(3)),
        in.text(4),
        readPublication(in));
  }

  private static int numberOf(OnConflict onConflict) {
    return switch (onConflict) {
      case FAIL -> 0;
      case SKIP -> 1;
      case REPLACE -> 2;
      case REPLACE_ANY_TYPE -> 3;
    };
  }

  private static Publication readPublication(FieldReader in) {
    long delay = in.number(DELAY);
    long ttl = in.number(TTL);
    String uniqueKey = in.text(UNIQUE_KEY);
    long maxDelay = in.number(MAX_DELAY);
    BatchRef batch = MessageCodec.readBatch(BATCH, in);
    long timeout = in.number(TIMEOUT);
    long keep = in.number(KEEP);
    Recurrence rule = ScheduleCodec.readRule(RULE, in);
    OnConflict onConflict = in.constant(ON_CONFLICT, OnConflict.values(), CommandCodec::numberOf);
    boolean isReplacing = onConflict != OnConflict.FAIL && onConflict != OnConflict.SKIP;
    if (rule == null && timeout == 0) {
      return new Publication.Message(delay, ttl, uniqueKey, maxDelay, keep, batch, onConflict);
    } else if (rule == null && delay == 0 && ttl == 0 && maxDelay == 0 && !isReplacing) {
      return new Publication.FollowUp(
          uniqueKey, timeout, keep, batch, onConflict == OnConflict.SKIP);
    } else if (rule != null
        && batch == null
        && onConflict == OnConflict.REPLACE
        && maxDelay == 0
        && timeout == 0
        && keep == 0) {
      return new Publication.Schedule(uniqueKey, rule, delay, ttl);
    }
    throw unknown();
  }

  private static void write(RunSchedules.Answer answer, FieldWriter out) {
    out.text(1, answer.uniqueKey())
        .position(2, answer.version().index(), answer.version().ordinal());
    out.number(4, answer.dueMicros());
    if (answer.run() != null) {
      out.message(5, answer.run(), CommandCodec::write);
    }
    out.number(6, answer.nextMillis()).number(7, answer.delayMillis()).number(8, answer.missed());
  }

  private static RunSchedules.Answer readAnswer(FieldReader in, PayloadReader payloads) {
    return new RunSchedules.Answer(
        in.text(1),
        in.position(2, MessagePosition::new),
        in.number(4),
        in.optionalMessage(5, run -> readMessage(run, payloads)),
        in.number(6),
        in.number(7),
        in.number(8));
  }

  private static void write(WorkReport report, FieldWriter out) {
    out.number(1, report.workedMillis(), WorkReport.UNKNOWN);
    out.messages(
        2, report.used(), (used, to) -> to.text(1, used.sharedLimit()).number(2, used.amount()));
    out.bytes(RESULT, report.result().size() == 0 ? null : report.result());
  }

  private static WorkReport readReport(FieldReader in) {
    return new WorkReport(
        in.number(1, WorkReport.UNKNOWN),
        in.messages(2, used -> new LimitAmount(used.text(1), used.number(2))),
        Objects.requireNonNullElse(in.bytes(RESULT), Bytes.EMPTY));
  }

  private static void write(NackVerdict verdict, FieldWriter out) {
    switch (verdict) {
      case NackVerdict.Backoff() -> out.number(TYPE, BACKOFF);
      case NackVerdict.Retry(var delayMillis, var isMinimum) ->
          out.number(TYPE, RETRY).number(2, delayMillis).flag(6, isMinimum);
      case NackVerdict.DeadLetter() -> out.number(TYPE, DEAD_LETTER);
      case NackVerdict.Pause(var delayMillis, var sharedLimit, var isFromWorker, var isMinimum) -> {
        out.number(TYPE, PAUSE).number(2, delayMillis).optional(3, sharedLimit);
        out.flag(4, isFromWorker).flag(6, isMinimum);
      }
      case NackVerdict.Snooze(var delayMillis) -> out.number(TYPE, SNOOZE).number(2, delayMillis);
      case NackVerdict.Decline(var isUnknownType) ->
          out.number(TYPE, DECLINE).flag(2, isUnknownType);
    }
  }

  private static NackVerdict readVerdict(FieldReader in) {
    return switch (in.integer(TYPE)) {
      case BACKOFF -> new NackVerdict.Backoff();
      case RETRY -> new NackVerdict.Retry(in.number(2), in.flag(6));
      case DEAD_LETTER -> new NackVerdict.DeadLetter();
      case PAUSE -> new NackVerdict.Pause(in.number(2), in.optional(3), in.flag(4), in.flag(6));
      case SNOOZE -> new NackVerdict.Snooze(in.number(2));
      case DECLINE -> new NackVerdict.Decline(in.flag(2));
      default -> throw unknown();
    };
  }

  private static AckReturnedMessage readNestedLateAck(FieldReader in) {
    if (in.integer(TYPE) != ACK_RETURNED_MESSAGE) {
      throw unknown();
    }
    return readLateAck(in);
  }

  private static AckReturnedMessage readLateAck(FieldReader in) {
    QueueId queue = queue(in);
    MessageId message = message(in);
    String key = in.text(6);
    MessagePosition position = in.position(7, MessagePosition::new);
    long micros = in.number(9);
    Bytes result = Objects.requireNonNullElse(in.bytes(RESULT), Bytes.EMPTY);
    return new AckReturnedMessage(
        queue, message, key, position, Place.of(micros, RowKind.MESSAGE, in.text(LANE)), result);
  }

  private static ChangeMessage readChange(FieldReader in) {
    QueueId queue = queue(in);
    MessageId message = message(in);
    String key = in.text(6);
    MessagePosition position = in.position(7, MessagePosition::new);
    long micros = in.number(9);
    ChangeMessage.Action action =
        in.constant(10, ChangeMessage.Action.values(), CommandCodec::numberOf);
    return new ChangeMessage(
        queue, message, key, position, Place.of(micros, RowKind.MESSAGE, in.text(LANE)), action);
  }

  private static ConfigLimits readLimits(FieldReader in) {
    return new ConfigLimits(in.integer(4), in.number(5));
  }

  static RecordFormatException unknown() {
    return new RecordFormatException("unknown command, probably written by a newer version");
  }

  /** Reads the payloads after the commands, one after the other. They share the array. */
  private static final class PayloadReader {
    private final byte[] array;
    private final int end;
    private int at;

    PayloadReader(byte[] array, int start, int end) {
      this.array = array;
      this.at = start;
      this.end = end;
    }

    Bytes next(int size) {
      if (size < 0 || size > end - at) {
        throw new RecordFormatException("the data is truncated");
      }
      at += size;
      return Bytes.wrap(array, at - size, size);
    }
  }

  private static int numberOf(ChangeMessage.Action action) {
    return switch (action) {
      case RETRY -> 1;
      case REDRIVE -> 2;
      case DELETE -> 3;
      case DEAD_LETTER -> 4;
    };
  }

  private static int numberOf(ChangeBatch.Action action) {
    return switch (action) {
      case CLOSE -> 1;
      case RELEASE -> 2;
      case CANCEL -> 3;
    };
  }

  private static int numberOf(DeclareSchedules.Mode mode) {
    return switch (mode) {
      case RENEW -> 0;
      case DECLARE -> 1;
      case FORCE -> 2;
    };
  }

  private static int numberOf(ChangeSchedule.Action action) {
    return switch (action) {
      case RUN_NOW -> 1;
      case PAUSE -> 2;
      case RESUME -> 3;
    };
  }
}
