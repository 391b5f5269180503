package dev.vez.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.vez.client.Decline;
import dev.vez.client.HandlerResult;
import dev.vez.client.HandlerTester;
import dev.vez.client.JobHandler;
import dev.vez.client.JobType;
import dev.vez.client.JsonCodec;
import dev.vez.client.Message;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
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

  private static HandlerResult run(HandlerTester tester, String json) {
    return tester.run(ECHO, Message.of("q", json.replace('\'', '"')).type("invoice"));
  }
}
