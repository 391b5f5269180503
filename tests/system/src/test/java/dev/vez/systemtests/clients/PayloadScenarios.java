package dev.vez.systemtests.clients;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends {@code clients/conformance/payloads.txt} from each language to each other one. */
abstract class PayloadScenarios {

  private static final Set<String> UNKNOWN_FIELDS = Set.of("newer", "TITLE");
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

  /** A line of the file, with its payload as the file or a producer has written it. */
  private record Case(String line, String field, String rejecters, String original, String sent) {

    boolean isRejectedBy(Language language) {
      return rejecters.equals("all")
          || List.of(rejecters.split(",", -1)).contains(language.name().toLowerCase(Locale.ROOT));
    }
  }

  private final ClientScenarios suite;

  PayloadScenarios(ClientScenarios suite) {
    this.suite = suite;
  }

  @ParameterizedTest
  @EnumSource
  void shouldDeliverEachPayloadExactlyOrNameItsField(Language producer) throws Exception {
    SoftAssertions softly = new SoftAssertions();

    List<Case> sent = relay(producer, readCases(), true, softly);
    for (Language worker : Language.values()) {
      if (worker.isAvailable()) {
        var _ = relay(worker, sent, false, softly);
      }
    }

    softly.assertAll();
    assertThat(sent).isNotEmpty();
  }

  /**
   * Has a language decode and encode the payloads, and returns those that it has accepted.
   *
   * @param isVerbatim false if a producer may have removed the reason for a rejection, for example
   *     by writing 1.0 as 1
   */
  private List<Case> relay(
      Language language, List<Case> cases, boolean isVerbatim, SoftAssertions softly)
      throws Exception {
    Map<String, ?> command =
        Map.of("do", "relay", "payloads", cases.stream().map(Case::sent).toList());
    List<String> answers = ClientDriver.list(suite.driver(language).ask(command), "relayed");
    assertThat(answers).hasSameSizeAs(cases);
    List<Case> accepted = new ArrayList<>();
    for (int i = 0; i < cases.size(); i++) {
      Case each = cases.get(i);
      String answer = answers.get(i);
      String description =
          language + " with " + each.line() + (isVerbatim ? "" : " as " + each.sent());
      boolean isRejected = answer.startsWith("rejected: ");
      if (isRejected != each.isRejectedBy(language) && (isRejected || isVerbatim)) {
        softly.fail("%s: unexpected %s", description, answer);
      } else if (isRejected) {
        softly.assertThat(answer).as("%s", description).contains(each.field());
      } else {
        softly
            .assertThat(valuesOf(answer))
            .as("%s", description)
            .isEqualTo(valuesOf(each.original()));
        accepted.add(
            new Case(each.line(), each.field(), each.rejecters(), each.original(), answer));
      }
    }
    return accepted;
  }

  /** Returns the fields in a form that does not depend on how a language spells them. */
  private static Map<String, Object> valuesOf(String payload) {
    Map<String, Object> values = new TreeMap<>();
    for (Map.Entry<String, JsonNode> each : JSON.readTree(payload).properties()) {
      JsonNode value = each.getValue();
      if (!UNKNOWN_FIELDS.contains(each.getKey()) && !value.isNull()) {
        values.put(
            each.getKey(),
            switch (each.getKey()) {
              case "count", "serial" -> value.decimalValue().stripTrailingZeros();
              case "amount" -> new BigDecimal(value.asString()).stripTrailingZeros();
              case "weight" -> value.decimalValue().doubleValue();
              case "due" -> OffsetDateTime.parse(value.stringValue()).toInstant();
              default -> value;
            });
      }
    }
    return values;
  }

  private static List<Case> readCases() throws IOException {
    List<String[]> lines =
        Files.readAllLines(Language.CLIENTS.resolve("conformance/payloads.txt")).stream()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .map(line -> line.split(" +", 3))
            .toList();
    Map<String, String> defaults = new LinkedHashMap<>();
    lines.forEach(columns -> defaults.putIfAbsent(columns[0], columns[2]));
    List<Case> cases = new ArrayList<>();
    for (String[] columns : lines) {
      Map<String, String> fields = new LinkedHashMap<>(defaults);
      fields.put(columns[0], columns[2]);
      String payload =
          fields.entrySet().stream()
              .filter(each -> !each.getValue().equals("missing"))
              .map(each -> "\"" + each.getKey() + "\": " + each.getValue())
              .collect(joining(", ", "{", "}"));
      cases.add(new Case(columns[0] + " " + columns[2], columns[0], columns[1], payload, payload));
    }
    return cases;
  }
}
