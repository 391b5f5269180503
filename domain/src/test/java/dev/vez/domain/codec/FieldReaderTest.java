package dev.vez.domain.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.message.Bytes;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.AlphaChars;
import net.jqwik.api.constraints.Size;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Encoding of fields: each value has exactly one form, and no other is accepted. */
class FieldReaderTest {

  /** One value of each type of field. */
  private record Values(
      long number,
      int integer,
      boolean flag,
      long fixed,
      String text,
      @Nullable String optional,
      List<String> texts,
      List<Long> nested) {

    Bytes write() {
      FieldWriter out = new FieldWriter();
      out.number(1, number).number(2, integer, 7).flag(3, flag).fixed(5, fixed);
      out.text(8, text).optional(16, optional);
      texts.forEach(each -> out.element(17, each));
      for (long each : nested) {
        int start = out.begin(2_000);
        out.number(1, each).endElement(start);
      }
      return out.toBytes();
    }

    static Values read(Bytes bytes) {
      FieldReader in = new FieldReader(bytes);
      Values values =
          new Values(
              in.number(1),
              in.integer(2, 7),
              in.flag(3),
              in.fixed(5),
              in.text(8),
              in.optional(16),
              in.texts(17),
              in.messages(2_000, each -> each.number(1)));
      in.end();
      return values;
    }
  }

  @Property
  void shouldReadWhatWasWritten(
      @ForAll long number,
      @ForAll int integer,
      @ForAll boolean flag,
      @ForAll long fixed,
      @ForAll @Size(max = 20) List<Long> nested,
      @ForAll @Size(max = 5) List<@AlphaChars String> texts) {
    Values values =
        new Values(
            number,
            integer,
            flag,
            fixed,
            texts.isEmpty() ? "" : texts.getFirst() + "\u20ac\uFFFD\uD83D\uDE00",
            texts.isEmpty() ? null : texts.getLast(),
            texts,
            nested);
    assertThat(Values.read(values.write())).isEqualTo(values);
  }

  @Property
  void shouldReadOneFormOfAValueOnly(@ForAll byte[] bytes, @ForAll long seed) {
    Bytes written =
        new Values(seed, (int) seed, true, seed, "\u20ac", "", List.of("", "a"), List.of(0L, seed))
            .write();
    byte[] damaged = written.toByteArray();
    int at = (int) Long.remainderUnsigned(seed, damaged.length);
    System.arraycopy(
        bytes, 0, damaged, at, Math.min(Math.min(3, bytes.length), damaged.length - at));
    for (byte[] each : List.of(bytes, damaged)) {
      Values values;
      try {
        values = Values.read(Bytes.wrap(each));
      } catch (RecordFormatException e) {
        continue;
      }
      byte[] same = values.write().toByteArray();
      assertThat(Values.read(Bytes.wrap(same))).isEqualTo(values);
      // Only skipped fields, which a newer version could have written, may be missing.
      assertThat(same).hasSizeLessThanOrEqualTo(each.length);
      if (same.length == each.length) {
        assertThat(same).isEqualTo(each);
      }
    }
  }

  @Test
  void shouldRejectOtherFormsOfAValue() {
    assertThat(Values.read(hex("0801")).number()).isEqualTo(1);
    for (String other :
        List.of(
            "0800", // a default
            "088100", // a number with a longer form than needed
            "88000801", // a tag with a longer form than needed
            "08010801", // the same field twice
            "18010801", // not in order
            "0a0101", // another wire type
            "08ffffffffffffffffff02", // more than 64 bits
            "08ffffffffffffffffffff01",
            "1080808080808001", // more than an int
            "1802", // not a boolean
            "4200", // an empty text
            "4201ff", // not UTF-8
            "42ffffffff0f41", // longer than the remaining bytes
            "42ffffffffffffffffff0141",
            "2901020304050607", // truncated
            "08",
            "0f01", // unknown wire type
            "0001")) { // field number 0
      assertThatThrownBy(() -> Values.read(hex(other)))
          .as(other)
          .isInstanceOf(RecordFormatException.class);
    }
  }

  @Test
  void shouldMoveLongContentBehindItsLength() {
    for (int length : List.of(0, 127, 128, 16_383, 16_384, 100_000)) {
      FieldWriter out = new FieldWriter();
      int start = out.number(1, 5).begin(100);
      out.text(1, "a".repeat(length)).end(start);
      FieldReader in = new FieldReader(out.number(101, 6).toBytes());
      assertThat(in.number(1)).isEqualTo(5);
      String text = in.message(100, content -> content.text(1));
      assertThat(text).hasSize(length);
      assertThat(in.number(101)).isEqualTo(6);
    }
  }

  private static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits));
  }
}
