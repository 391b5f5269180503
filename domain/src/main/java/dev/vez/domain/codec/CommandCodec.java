package dev.vez.domain.codec;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.MessageCommand;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseLane;
import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RaiseMachineVersion;
import dev.vez.domain.command.RekeyMessages;
import dev.vez.domain.command.RekeyMessages.Rekeyed;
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
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.NewMessage;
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
 * Defines what commands look like in the log. Their fields are encoded like those of records (see
 * {@link RecordCodec}), and the same rules apply to changes. Field 1 of a command is the number of
 * its type. If it belongs to a queue, fields 2 and 3 are the queue's ID.
 *
 * <p>The payloads of new messages follow the commands, so that each payload is copied only once.
 */
public final class CommandCodec {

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
      throw new RecordFormatException("it is cut off");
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
        int content = out.number(1, 1).begin(2);
        RecordCodec.write(settings, out);
        out.end(content);
        out.number(3, machineVersion);
      }
      case RaiseMachineVersion(var version) -> out.number(1, 2).number(2, version);
      case SetClockOffset(var millis) -> out.number(1, 43).number(2, millis);
      case MessageCommand c -> write(c, out);
      case CatalogueCommand c -> write(c, out);
    }
  }

  private static void write(MessageCommand command, FieldWriter out) {
    switch (command) {
      case Tick() -> out.number(1, 3);
      case PublishMessages c -> {
        start(4, c.queue(), out);
        for (NewMessage message : c.messages()) {
          int element = out.begin(4);
          write(message, out);
          out.endElement(element);
        }
        out.number(5, c.tenantBytesMax(), PublishMessages.UNLIMITED);
        if (c.retry() != null) {
          write(c.retry(), out);
        }
      }
      case AckMessages c -> {
        start(5, c.queue(), out);
        write(c.messages(), out);
        for (WorkReport report : c.reports()) {
          int element = out.begin(5);
          write(report, out);
          out.endElement(element);
        }
      }
      case AckAndPublish(var queue, var message, var report, var publish) -> {
        start(40, queue, message.id(), out);
        int content = out.position(6, message.lease().index(), message.lease().ordinal()).begin(8);
        write(report, out);
        out.end(content);
        for (PublishMessages each : publish) {
          int element = out.begin(10);
          write(each, out);
          out.endElement(element);
        }
      }
      case CloseBatch(var batch) -> MessageCodec.writeBatch(2, batch, out.number(1, 41));
      case NackMessage c -> {
        start(6, c.queue(), c.message(), out);
        out.position(6, c.lease().index(), c.lease().ordinal());
        int verdict = out.begin(8);
        write(c.verdict(), out);
        out.end(verdict);
        out.text(9, c.error()).number(10, c.failedAtMillis());
        int report = out.number(11, RecordCodec.numberOf(c.kind())).begin(12);
        write(c.report(), out);
        out.end(report);
        out.text(13, c.stackTrace());
      }
      case ExtendLease c -> {
        start(7, c.queue(), c.message(), out).position(6, c.lease().index(), c.lease().ordinal());
        out.number(8, c.durationMillis()).flag(9, c.isExact()).bytes(30, c.progress());
      }
      case ReleaseLeases(var queue, var messages, var areExpired) -> {
        start(8, queue, out);
        write(messages, out);
        out.flag(5, areExpired);
      }
      case FailLeases(var queue, var messages, var kind, var awaitsVerdict) -> {
        start(9, queue, out);
        write(messages, out);
        out.number(5, RecordCodec.numberOf(kind)).flag(6, awaitsVerdict);
      }
      case KeepLeases(var queue, var messages, var durationMillis, var isDisconnected) -> {
        start(10, queue, out);
        write(messages, out);
        out.number(5, durationMillis).flag(6, isDisconnected);
      }
      case AckReturnedMessage(
              var queue,
              var message,
              var key,
              var position,
              var place,
              var result) -> {
        start(11, queue, message, out).text(6, key);
        out.position(7, position.index(), position.ordinal()).number(9, place.micros());
        out.bytes(30, result.size() == 0 ? null : result).text(40, Place.laneOf(place));
      }
      case AttachConsumer(var queue, var consumer, var creditUpTo) ->
          start(12, queue, consumer, out).number(6, creditUpTo);
      case DetachConsumer(var queue, var consumer, var sent) ->
          start(13, queue, consumer, out).position(6, sent.index(), sent.ordinal());
      case GrantCredit(var queue, var consumer, var creditUpTo, var sent) ->
          start(14, queue, consumer, out)
              .number(6, creditUpTo)
              .position(7, sent.index(), sent.ordinal());
      case StartSweep(var queue, var task) -> {
        int content = start(15, queue, out).begin(4);
        SweepCodec.write(task, out);
        out.end(content);
      }
      case PauseRedrive(var queue, var millis) -> start(16, queue, out).number(4, millis);
      case CancelMessages(var queue, var names) -> {
        start(18, queue, out);
        names.forEach(name -> out.element(4, name));
      }
      case StopJob(var queue, var message, var isDropped) ->
          start(19, queue, message, out).flag(6, isDropped);
      case ChangeMessage(var queue, var message, var key, var position, var place, var action) -> {
        start(38, queue, message, out).text(6, key);
        out.position(7, position.index(), position.ordinal()).number(9, place.micros());
        out.number(10, numberOf(action)).text(40, Place.laneOf(place));
      }
      case PauseLane c -> {
        start(50, c.queue(), out).text(4, c.tenant()).text(5, c.lane()).number(6, c.millis());
        out.number(7, c.tenantBytesMax(), PublishMessages.UNLIMITED);
      }
      case RunSchedules c -> {
        start(42, c.queue(), out);
        c.answers().forEach(answer -> write(answer, out));
        out.number(5, c.tenantBytesMax(), PublishMessages.UNLIMITED);
      }
      case RekeyMessages c -> {
        start(17, c.queue(), out).position(4, c.sweep().index(), c.sweep().ordinal());
        for (Rekeyed message : c.messages()) {
          int element = out.begin(6);
          write(message, out);
          out.endElement(element);
        }
        SweepCodec.write(7, c.next(), out);
        out.flag(11, c.isLast()).number(12, c.failed());
        out.number(13, c.tenantBytesMax(), PublishMessages.UNLIMITED);
      }
    }
  }

  private static void write(CatalogueCommand command, FieldWriter out) {
    switch (command) {
      case DeleteQueue(var name) -> out.number(1, 21).text(2, name);
      case ChangeSettings(var change, var limits) -> {
        int content = out.number(1, 22).begin(2);
        CatalogueCodec.write(change, out);
        out.end(content);
        out.number(4, limits.entriesMax()).number(5, limits.bytesMax());
      }
      case SetConfig(var key, var value, var limits) -> {
        out.number(1, 23).text(2, key).text(3, value);
        out.number(4, limits.entriesMax()).number(5, limits.bytesMax());
      }
      case AddMember(var member) -> {
        int content = out.number(1, 24).number(2, member.nodeId()).begin(3);
        CatalogueCodec.write(member, out);
        out.end(content);
      }
      case RemoveMember(var nodeId, var returns) ->
          out.number(1, 25).number(2, nodeId).flag(3, returns);
      case CreateApiKey(var key, var keysMax) -> {
        int content = out.number(1, 26).text(2, key.id()).begin(3);
        CatalogueCodec.write(key, out);
        out.end(content);
        out.number(4, keysMax);
      }
      case RevokeApiKey(var keyId, var bySuperadmin, var callerId) ->
          out.number(1, 27).text(2, keyId).flag(3, bySuperadmin).text(4, callerId);
      case SetApiKeyGrants c -> {
        out.number(1, 28).text(2, c.keyId());
        CatalogueCodec.write(3, c.grants(), out);
        c.callerPatterns().forEach(pattern -> out.element(4, pattern));
        out.text(5, c.callerId()).number(6, c.keysMax());
      }
      case RequireAuthentication(var isRequired, var callerId) ->
          out.number(1, 29).flag(2, isRequired).text(3, callerId);
    }
  }

  private static Command read(FieldReader in, PayloadReader payloads) {
    return switch (in.integer(1)) {
      case 1 -> new BecomeLeader(in.message(2, RecordCodec::readSettings), in.integer(3));
      case 2 -> new RaiseMachineVersion(in.integer(2));
      case 43 -> new SetClockOffset(in.number(2));
      case 3 -> new Tick();
      case 4 ->
          new PublishMessages(
              queue(in),
              in.messages(4, message -> readMessage(message, payloads)),
              in.number(5, PublishMessages.UNLIMITED),
              in.optionalMessage(6, CommandCodec::readRetry));
      case 5 -> new AckMessages(queue(in), leased(in), in.messages(5, CommandCodec::readReport));
      case 6 ->
          new NackMessage(
              queue(in),
              message(in),
              in.position(6, LeaseId::new),
              in.message(8, CommandCodec::readVerdict),
              in.text(9),
              in.number(10),
              in.constant(11, FailedAttempt.Kind.values(), RecordCodec::numberOf),
              in.message(12, CommandCodec::readReport),
              in.text(13));
      case 7 ->
          new ExtendLease(
              queue(in),
              message(in),
              in.position(6, LeaseId::new),
              in.number(8),
              in.flag(9),
              in.bytes(30));
      case 8 -> new ReleaseLeases(queue(in), leased(in), in.flag(5));
      case 9 ->
          new FailLeases(
              queue(in),
              leased(in),
              in.constant(5, FailedAttempt.Kind.values(), RecordCodec::numberOf),
              in.flag(6));
      case 10 -> new KeepLeases(queue(in), leased(in), in.number(5), in.flag(6));
      case 11 -> readLateAck(in);
      case 12 -> new AttachConsumer(queue(in), consumer(in), in.number(6));
      case 13 -> new DetachConsumer(queue(in), consumer(in), in.position(6, LeaseId::new));
      case 14 ->
          new GrantCredit(queue(in), consumer(in), in.number(6), in.position(7, LeaseId::new));
      case 15 -> new StartSweep(queue(in), in.message(4, SweepCodec::readTask));
      case 16 -> new PauseRedrive(queue(in), in.integer(4));
      case 17 ->
          new RekeyMessages(
              queue(in),
              in.position(4, SweepId::new),
              in.messages(6, CommandCodec::readRekeyed),
              SweepCodec.readCursor(7, in),
              in.flag(11),
              in.integer(12),
              in.number(13, PublishMessages.UNLIMITED));
      case 40 ->
          new AckAndPublish(
              queue(in),
              new LeasedMessage(message(in), in.position(6, LeaseId::new)),
              in.message(8, CommandCodec::readReport),
              in.messages(10, each -> readPublish(each, payloads)));
      case 41 ->
          new CloseBatch(
              Optional.ofNullable(MessageCodec.readBatch(2, in))
                  .orElseThrow(CommandCodec::unknown));
      case 18 -> new CancelMessages(queue(in), in.texts(4));
      case 19 -> new StopJob(queue(in), message(in), in.flag(6));
      case 38 -> readChange(in);
      case 50 ->
          new PauseLane(
              queue(in),
              in.text(4),
              in.text(5),
              in.number(6),
              in.number(7, PublishMessages.UNLIMITED));
      case 42 ->
          new RunSchedules(
              queue(in),
              in.messages(4, answer -> readAnswer(answer, payloads)),
              in.number(5, PublishMessages.UNLIMITED));
      case 21 -> new DeleteQueue(in.text(2));
      case 22 -> new ChangeSettings(in.message(2, CatalogueCodec::readChange), readLimits(in));
      case 23 -> new SetConfig(in.text(2), in.text(3), readLimits(in));
      case 24 -> {
        long nodeId = in.number(2);
        yield new AddMember(in.message(3, member -> CatalogueCodec.readMember(nodeId, member)));
      }
      case 25 -> new RemoveMember(in.number(2), in.flag(3));
      case 26 -> {
        String id = in.text(2);
        yield new CreateApiKey(
            in.message(3, key -> CatalogueCodec.readApiKey(id, key)), in.integer(4));
      }
      case 27 -> new RevokeApiKey(in.text(2), in.flag(3), in.text(4));
      case 28 ->
          new SetApiKeyGrants(
              in.text(2), CatalogueCodec.readGrants(3, in), in.texts(4), in.text(5), in.integer(6));
      case 29 -> new RequireAuthentication(in.flag(2), in.text(3));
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
    return out.number(1, type).position(2, queue.index(), queue.ordinal());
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

  private static void write(RetryKey retry, FieldWriter out) {
    int content = out.begin(6);
    out.text(1, retry.key()).number(2, retry.windowMillis());
    for (int position : retry.positions()) {
      int element = out.begin(3);
      out.number(1, position).endElement(element);
    }
    out.end(content);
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
        out.number(6, p.delayMillis()).number(8, p.ttlMillis()).text(10, p.name());
        MessageCodec.writeBatch(20, p.batch(), out.number(12, p.maxDelayMillis()));
        out.number(30, p.keepMillis());
      }
      case Publication.FollowUp p -> {
        MessageCodec.writeBatch(20, p.batch(), out.text(10, p.name()));
        out.number(22, p.timeoutMillis()).number(30, p.keepMillis());
      }
      case Publication.Schedule p -> {
        out.number(6, p.firstDelayMillis()).number(8, p.ttlMillis()).text(10, p.name());
        ScheduleCodec.writeRule(32, p.rule(), out);
      }
    }
  }

  private static NewMessage readMessage(FieldReader in, PayloadReader payloads) {
    return new NewMessage(
        in.text(1),
        in.message(2, metadata -> MessageCodec.read(MessagePosition.NONE, metadata)),
        payloads.next(in.integer(3)),
        in.text(4),
        readPublication(in));
  }

  private static Publication readPublication(FieldReader in) {
    long delay = in.number(6);
    long ttl = in.number(8);
    String name = in.text(10);
    long maxDelay = in.number(12);
    BatchRef batch = MessageCodec.readBatch(20, in);
    long timeout = in.number(22);
    long keep = in.number(30);
    Recurrence rule = ScheduleCodec.readRule(32, in);
    if (rule == null && timeout == 0) {
      return new Publication.Message(delay, ttl, name, maxDelay, keep, batch);
    } else if (rule == null && delay == 0 && ttl == 0 && maxDelay == 0) {
      return new Publication.FollowUp(name, timeout, keep, batch);
    } else if (rule != null && batch == null && maxDelay == 0 && timeout == 0 && keep == 0) {
      return new Publication.Schedule(name, rule, delay, ttl);
    }
    throw unknown();
  }

  private static void write(RunSchedules.Answer answer, FieldWriter out) {
    int element = out.begin(4);
    out.text(1, answer.name()).fixed(2, answer.schedule().high()).fixed(3, answer.schedule().low());
    int run = out.number(4, answer.dueMicros()).begin(5);
    if (answer.run() != null) {
      write(answer.run(), out);
    }
    out.end(run);
    out.number(6, answer.nextMillis()).number(7, answer.delayMillis()).endElement(element);
  }

  private static RunSchedules.Answer readAnswer(FieldReader in, PayloadReader payloads) {
    return new RunSchedules.Answer(
        in.text(1),
        new MessageId(in.fixed(2), in.fixed(3)),
        in.number(4),
        in.optionalMessage(5, run -> readMessage(run, payloads)),
        in.number(6),
        in.number(7));
  }

  private static void write(WorkReport report, FieldWriter out) {
    out.number(1, report.workedMillis(), WorkReport.UNKNOWN);
    for (LimitAmount used : report.used()) {
      int element = out.begin(2);
      out.text(1, used.sharedLimit()).number(2, used.amount()).endElement(element);
    }
    out.bytes(30, report.result().size() == 0 ? null : report.result());
  }

  private static WorkReport readReport(FieldReader in) {
    return new WorkReport(
        in.number(1, WorkReport.UNKNOWN),
        in.messages(2, used -> new LimitAmount(used.text(1), used.number(2))),
        Objects.requireNonNullElse(in.bytes(30), Bytes.EMPTY));
  }

  private static void write(NackVerdict verdict, FieldWriter out) {
    switch (verdict) {
      case NackVerdict.Backoff() -> out.number(1, 1);
      case NackVerdict.Retry(var delayMillis, var isMinimum) ->
          out.number(1, 2).number(2, delayMillis).flag(6, isMinimum);
      case NackVerdict.DeadLetter() -> out.number(1, 3);
      case NackVerdict.Pause(var delayMillis, var sharedLimit, var isFromWorker, var isMinimum) -> {
        out.number(1, 4).number(2, delayMillis).optional(3, sharedLimit);
        out.flag(4, isFromWorker).flag(6, isMinimum);
      }
      case NackVerdict.Snooze(var delayMillis) -> out.number(1, 5).number(2, delayMillis);
    }
  }

  private static NackVerdict readVerdict(FieldReader in) {
    return switch (in.integer(1)) {
      case 1 -> new NackVerdict.Backoff();
      case 2 -> new NackVerdict.Retry(in.number(2), in.flag(6));
      case 3 -> new NackVerdict.DeadLetter();
      case 4 -> new NackVerdict.Pause(in.number(2), in.optional(3), in.flag(4), in.flag(6));
      case 5 -> new NackVerdict.Snooze(in.number(2));
      default -> throw unknown();
    };
  }

  private static void write(Rekeyed message, FieldWriter out) {
    out.number(1, SweepCodec.numberOf(message.state())).text(2, message.earlierTenant());
    out.position(3, message.position().index(), message.position().ordinal());
    out.fixed(5, message.message().high()).fixed(6, message.message().low());
    out.text(7, message.tenant()).number(8, message.weight(), 1);
    message.sharedLimits().forEach(sharedLimit -> out.element(9, sharedLimit));
    MessageCodec.writeAmounts(10, message.amounts(), out);
  }

  private static AckReturnedMessage readLateAck(FieldReader in) {
    QueueId queue = queue(in);
    MessageId message = message(in);
    String key = in.text(6);
    MessagePosition position = in.position(7, MessagePosition::new);
    long micros = in.number(9);
    Bytes result = Objects.requireNonNullElse(in.bytes(30), Bytes.EMPTY);
    return new AckReturnedMessage(
        queue, message, key, position, Place.of(micros, RowKind.MESSAGE, in.text(40)), result);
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
        queue, message, key, position, Place.of(micros, RowKind.MESSAGE, in.text(40)), action);
  }

  private static Rekeyed readRekeyed(FieldReader in) {
    MessageState state = in.constant(1, MessageState.values(), SweepCodec::numberOf);
    String earlierTenant = in.text(2);
    MessagePosition position = in.position(3, MessagePosition::new);
    MessageId message = new MessageId(in.fixed(5), in.fixed(6));
    String tenant = in.text(7);
    int weight = in.integer(8, 1);
    List<String> sharedLimits = in.texts(9);
    return new Rekeyed(
        state,
        earlierTenant,
        position,
        message,
        tenant,
        weight,
        sharedLimits,
        MessageCodec.readAmounts(10, sharedLimits.size(), in));
  }

  private static ConfigLimits readLimits(FieldReader in) {
    return new ConfigLimits(in.integer(4), in.number(5));
  }

  private static RecordFormatException unknown() {
    return new RecordFormatException(
        "it was written by a newer version and contains a command that this version does not know");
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
        throw new RecordFormatException("it is cut off");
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
    };
  }
}
