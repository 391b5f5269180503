package dev.vez.domain.codec;

import dev.vez.domain.access.Grant;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.SettingsRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes the catalogue, for both records and commands. */
final class CatalogueCodec {

  private CatalogueCodec() {}

  static void write(CatalogueRecord r, FieldWriter out) {
    out.position(1, r.id().index(), r.id().ordinal()).text(3, r.clientId());
  }

  static CatalogueRecord readEntry(String name, FieldReader in) {
    return new CatalogueRecord(name, in.position(1, QueueId::new), in.text(3));
  }

  static void write(SettingsRecord r, FieldWriter out) {
    write(2, r.declared().values(), out);
    writeNumbers(4, r.declared().restricted(), out);
    write(6, r.overridden().values(), out);
    writeNumbers(8, r.overridden().restricted(), out);
    out.text(10, r.rateText()).text(12, r.clientId());
  }

  static SettingsRecord readLayers(Target target, FieldReader in) {
    return new SettingsRecord(
        target,
        new SettingsRecord.Layer(readSettings(2, in), readNumbers(4, in)),
        new SettingsRecord.Layer(readSettings(6, in), readNumbers(8, in)),
        in.text(10),
        in.text(12));
  }

  static void write(SettingsChange change, FieldWriter out) {
    out.text(1, change.target().queue()).text(2, change.target().key());
    write(4, change.settings(), out.number(3, change.mode().number()));
    writeNumbers(5, change.clear(), out);
    out.text(6, change.rateText()).text(7, change.clientId());
    change.clearEntries().forEach(entry -> out.element(8, entry));
  }

  static SettingsChange readChange(FieldReader in) {
    return new SettingsChange(
        new Target(in.text(1), in.text(2)),
        in.constant(3, SettingsChange.Mode.values(), SettingsChange.Mode::number),
        readSettings(4, in),
        readNumbers(5, in),
        in.text(6),
        in.text(7),
        in.texts(8));
  }

  private static void writeNumbers(int field, List<Setting> settings, FieldWriter out) {
    out.messages(field, settings, (setting, to) -> to.number(1, setting.number()));
  }

  private static List<Setting> readNumbers(int field, FieldReader in) {
    return in.messages(field, element -> Setting.of(element.integer(1)));
  }

  /** Writes each setting as an element with its number and its value. */
  static void write(int field, Settings settings, FieldWriter out) {
    for (Setting setting : settings.present()) {
      int start = out.begin(field);
      out.number(1, setting.number());
      switch (settings.value(setting)) {
        case Long number -> out.number(2, number);
        case Boolean flag -> out.flag(2, flag);
        case String text -> out.text(4, text);
        case TextMap(var entries) ->
            entries.forEach(
                (key, text) -> {
                  int entry = out.begin(4);
                  out.text(1, key).text(2, text).endElement(entry);
                });
        case List<?> _ when setting.type().kind() == SettingType.Kind.DURATIONS ->
            out.messages(4, settings.durations(setting), (millis, to) -> to.number(1, millis));
        default -> settings.list(setting).forEach(entry -> out.element(4, entry));
      }
      out.endElement(start);
    }
  }

  static Settings readSettings(int field, FieldReader in) {
    Settings settings = Settings.NONE;
    int last = 0;
    for (Settings one : in.messages(field, CatalogueCodec::readSetting)) {
      int number = one.present().getFirst().number();
      if (number <= last) {
        throw new RecordFormatException("settings are out of order");
      }
      last = number;
      settings = settings.withAll(one);
    }
    return settings;
  }

  private static Settings readSetting(FieldReader in) {
    Setting setting = Setting.of(in.integer(1));
    Object value =
        switch (setting.type().kind()) {
          case DURATION, INTEGER, DECIMAL -> Long.valueOf(in.number(2));
          case BOOLEAN -> Boolean.valueOf(in.flag(2));
          case CHOICE, QUEUE, SCRIPT -> in.text(4);
          case MAP -> readMap(in);
          case LIST -> in.texts(4);
          case DURATIONS -> in.messages(4, each -> each.number(1));
        };
    return Settings.of(setting, value);
  }

  private static TextMap readMap(FieldReader in) {
    TreeMap<String, String> entries = new TreeMap<>();
    for (var entry : in.messages(4, each -> Map.entry(each.text(1), each.text(2)))) {
      if (entries.ceilingKey(entry.getKey()) != null) {
        throw new RecordFormatException("keys are out of order");
      }
      entries.put(entry.getKey(), entry.getValue());
    }
    return new TextMap(entries);
  }

  static void write(MemberRecord r, FieldWriter out) {
    out.text(1, r.folderId()).text(2, r.address()).text(3, r.clientAddress());
    out.number(4, numberOf(r.role())).flag(5, r.isAway());
  }

  static MemberRecord readMember(long nodeId, FieldReader in) {
    return new MemberRecord(
        nodeId,
        in.text(1),
        in.text(2),
        in.text(3),
        in.constant(4, MemberRecord.Role.values(), CatalogueCodec::numberOf),
        in.flag(5));
  }

  private static int numberOf(MemberRecord.Role role) {
    return switch (role) {
      case VOTER -> 1;
      case LEARNER -> 2;
    };
  }

  /** The hash is written as four numbers, the most significant byte first. */
  static void write(ApiKeyRecord r, FieldWriter out) {
    ByteBuffer hash = r.tokenHash().asByteBuffer();
    out.text(1, r.name()).fixed(2, hash.getLong()).fixed(3, hash.getLong());
    out.fixed(4, hash.getLong()).fixed(5, hash.getLong());
    out.number(6, r.createdAtMillis()).number(7, r.expiresAtMillis()).flag(8, r.isSuperadmin());
    write(9, r.grants(), out);
    out.text(10, r.createdBy()).text(11, r.sharesLimitsOf()).text(12, r.tenant());
    out.number(13, r.createdAtLogMillis());
  }

  static ApiKeyRecord readApiKey(String id, FieldReader in) {
    String name = in.text(1);
    ByteBuffer hash = ByteBuffer.allocate(ApiKeyRecord.HASH_BYTES);
    hash.putLong(in.fixed(2)).putLong(in.fixed(3)).putLong(in.fixed(4)).putLong(in.fixed(5));
    return new ApiKeyRecord(
        id,
        name,
        Bytes.wrap(hash.array()),
        in.number(6),
        in.number(7),
        in.flag(8),
        readGrants(9, in),
        in.text(10),
        in.text(11),
        in.text(12),
        in.number(13));
  }

  static void write(int field, List<Grant> grants, FieldWriter out) {
    out.messages(
        field, grants, (grant, to) -> to.number(1, grant.kind().number()).text(2, grant.pattern()));
  }

  static List<Grant> readGrants(int field, FieldReader in) {
    return in.messages(field, grant -> new Grant(Grant.Kind.of(grant.integer(1)), grant.text(2)));
  }

  /** Writes a queue without its ID. */
  static void write(QueueRecord r, FieldWriter out) {
    write(3, r.settings(), out);
    out.position(4, r.deadLetters().index(), r.deadLetters().ordinal());
    out.text(7, r.clientId());
    out.messages(8, r.sweeps(), SweepCodec::write);
  }

  static QueueRecord readQueue(QueueId id, FieldReader in) {
    return new QueueRecord(
        id,
        readSettings(3, in),
        in.position(4, QueueId::new),
        in.text(7),
        in.messages(8, SweepCodec::read));
  }
}
