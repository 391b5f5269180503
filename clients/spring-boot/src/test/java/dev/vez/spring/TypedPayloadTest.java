package dev.vez.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.vez.client.Decline;
import dev.vez.client.HandlerResult;
import dev.vez.client.HandlerTester;
import dev.vez.client.JobHandler;
import dev.vez.client.JobType;
import dev.vez.client.JsonCodec;
import dev.vez.client.Message;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Tests typed payloads with the client's default JSON codec and the starter's codecs. */
final class TypedPayloadTest {

  record Line(BigDecimal amount, @Nullable String note) {}

  @JobType(name = "invoice", queue = "q")
  record Invoice(List<Line> lines) {}

  private static final Invoice INVOICE =
      new Invoice(List.of(new Line(new BigDecimal("19.90"), null)));
  private static final JobHandler ECHO =
      JobHandler.returning(Invoice.class, (job, invoice) -> invoice);

  static Stream<HandlerTester> testers() {
    return Stream.of(
            JsonCodec.DEFAULT,
            new VezAutoConfiguration.Jackson3().vezJsonCodec(new JsonMapper()),
            new VezAutoConfiguration.Jackson2().vezJsonCodec(new ObjectMapper()))
        .map(HandlerTester::new);
  }

  @ParameterizedTest
  @MethodSource("testers")
  void shouldWriteDecimalsAsStringsAndAlsoReadNumbers(HandlerTester tester) {
    HandlerResult outcome = tester.run(ECHO, Message.of(INVOICE));

    assertThat(outcome.job().text()).contains("\"19.90\"");
    assertThat(outcome.result()).isEqualTo(INVOICE);
    assertThat(run(tester, "{'lines': [{'amount': 19.90}], 'new': 1}").result()).isEqualTo(INVOICE);
  }

  @ParameterizedTest
  @MethodSource("testers")
  void shouldNameAnInvalidFieldWithoutItsValue(HandlerTester tester) {
    assertThatThrownBy(() -> run(tester, "{'lines': [{'amount': 'secret'}]}"))
        .cause()
        .isInstanceOf(Decline.class)
        .hasMessageContaining("field lines")
        .hasMessageNotContaining("secret")
        .hasNoCause();
    assertThatThrownBy(() -> run(tester, "{'lines': [{}]}"))
        .cause()
        .isInstanceOf(Decline.class)
        .hasMessageContaining("amount is missing");
  }

  @Test
  @SuppressWarnings("NullAway") // The mistake under test.
  void shouldNotPublishAnInvalidPayload() {
    assertThatThrownBy(() -> new HandlerTester().publish(Message.of(new Invoice(null))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("lines is missing");
  }

  @JobType(name = "t", queue = "q")
  record Loose(Object value) {}

  @JobType(name = "t", queue = "q")
  record Ignored(int id, @JsonIgnore @Nullable Boolean dryRun) {}

  @JobType(name = "t", queue = "q")
  record Cents(long amount) {
    Cents {
      amount *= 100;
    }
  }

  public static class Animal {
    public String name = "";
  }

  public static final class Dog extends Animal {
    public boolean barks = true;
  }

  @JobType(name = "t", queue = "q")
  record Pets(List<Animal> animals, Set<Animal> others) {}

  @ParameterizedTest
  @MethodSource("testers")
  void shouldNotPublishAPayloadThatWouldChange(HandlerTester tester) {
    Map.of(
            new Ignored(1, true), "field dryRun would arrive with another value",
            new Cents(5), "field amount would arrive with another value",
            new Pets(List.of(new Dog()), Set.of()), "field animals.0 is a " + Dog.class.getName(),
            new Loose(BigDecimal.ONE), "field value is a java.math.BigDecimal, but",
            new Loose(Set.of(1)), "would arrive as a java.util.ArrayList",
            new Loose(Map.of(1, 1)), "field value would arrive with other keys",
            new Loose(List.of(Double.NaN)), "field value.0 must be a finite number",
            new Loose("\ud83d"), "field value must be valid Unicode")
        .forEach(
            (payload, problem) ->
                assertThatThrownBy(() -> tester.publish(Message.of(payload)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(problem));

    Animal rex = new Animal();
    rex.name = "Rex";
    tester.publish(Message.of(new Pets(List.of(rex), Set.of(rex, new Animal()))));
    tester.publish(Message.of(new Loose(Map.of("a", List.of(1L, 0.1f, "€")))));
    assertThat(tester.published("q")).hasSize(2);
  }

  @JobType(name = "t", queue = "q")
  record Order(
      @JsonProperty("n") @JsonAlias("old") int copies,
      @Nullable Byte level,
      @Nullable Set<Long> ids,
      @Nullable List<int[]> rows,
      @Nullable Date at,
      @Nullable List<@Nullable String> notes,
      @Nullable Map<String, Object> rest) {}

  @ParameterizedTest
  @MethodSource("testers")
  void shouldDeclineWhatJacksonWouldConvert(HandlerTester tester) {
    Map.of(
            "{'copies': 1}", "field n",
            "{'n': null}", "field n",
            "{'old': 1.5}", "field n does not fit",
            "{'n': 1, 'level': 200}", "field level",
            "{'n': 1, 'level': ''}", "field level",
            "{'n': 1, 'ids': [1, 1]}", "field ids has duplicates",
            "{'n': 1, 'ids': [2, 1.5]}", "field ids",
            "{'n': 1, 'rows': [[null]]}", "field rows",
            "{'n': 1, 'at': '2026-01-02T03:04:05.000001Z'}", "field at would lose",
            "{'n': 1, 'rest': {'a': 0.12345678901234567891}}", "field rest.* does not fit")
        .forEach(
            (json, problem) ->
                assertThatThrownBy(() -> decode(tester, Order.class, json), json)
                    .isInstanceOf(Decline.class)
                    .hasMessageContaining(problem));

    String valid =
        "{'old': 0, 'ids': [9, 1], 'notes': [null], 'at': '2026-01-02T03:04:05+01:00', 'new': 1}";
    assertThat(decode(tester, Order.class, valid).ids()).containsOnly(1L, 9L);
  }

  @JobType(name = "t", queue = "q")
  record Meeting(int roomNumber, OffsetDateTime start, @Nullable LocalDateTime local) {}

  @Test
  void shouldKeepOffsetsAndFollowTheNamingStrategy() {
    JsonMapper mapper =
        JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
    HandlerTester tester =
        new HandlerTester(new VezAutoConfiguration.Jackson3().vezJsonCodec(mapper));
    String start = "2026-01-02T03:04:05+01:00";
    String json = "{'room_number': 0, 'roomNumber': 0, 'start': '" + start + "'}";

    assertThat(List.of(tester, new HandlerTester()))
        .allSatisfy(
            each -> assertThat(decode(each, Meeting.class, json).start()).hasToString(start));
    assertThatThrownBy(() -> decode(tester, Meeting.class, json.replace("room_", "")))
        .hasMessageContaining("field room_number");
    String zoned = json.replace("}", ", 'local': '2026-01-02T03:04:05Z'}");
    assertThatThrownBy(() -> decode(tester, Meeting.class, zoned))
        .hasMessageContaining("field local");
  }

  private static <T> T decode(HandlerTester tester, Class<T> type, String json) {
    return tester.run(job -> {}, Message.of("q", json.replace('\'', '"'))).job().json(type);
  }

  private static HandlerResult run(HandlerTester tester, String json) {
    return tester.run(ECHO, Message.of("q", json.replace('\'', '"')).type("invoice"));
  }
}
