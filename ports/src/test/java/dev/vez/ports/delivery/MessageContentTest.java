package dev.vez.ports.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.message.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MessageContentTest {

  private static final String QUEUE = "0a0161";
  private static final String HEADER = "12060a0162120163";
  private static final String PAYLOAD = "1a0164";
  private static final String METADATA = "22021001";
  private static final String CONTENT_TYPE = "c23e0474657874";
  private static final String PRIORITY = "c83e07";

  @Test
  void shouldRemoveTheBrokersHeadersFromRequestsOfBothProtocols() {
    Map<String, String> own = Map.of("vez-sources", "a", "via", "b", "", "c");
    Bytes request =
        MessageContent.of(Map.of("vez-attempts", "x", "VEZ-Source", "orders"), Bytes.EMPTY)
            .withHeaders(own)
            .withHeaders(Map.of("vez-failure", "forged"))
            .encoded();

    assertThat(MessageContent.ofRequest(request).headers()).isEqualTo(own);
    assertThat(MessageContent.ofFilaRequest(request).headers()).isEqualTo(own);
  }

  @Test
  void shouldRemoveABrokersHeaderWhoseEntryHasTwoNames() {
    byte[] request = "\022\017\012\001a\012\012vez-source".getBytes(StandardCharsets.US_ASCII);

    assertThat(new MessageContent(Bytes.wrap(request)).headers()).containsOnlyKeys("vez-source");
    assertThat(MessageContent.ofRequest(Bytes.wrap(request)).headers()).isEmpty();
  }

  @Test
  void shouldAcceptATypeOnlyFromVezAndAnInheritedTenantFromNobody() {
    Bytes request = new MessageContent(bytes("82010161")).withInheritedTenant("victim").encoded();

    assertThat(new MessageContent(request).fallbackTenant()).isEqualTo("victim");
    assertThat(MessageContent.ofRequest(request).fallbackTenant()).isEmpty();
    assertThat(MessageContent.ofRequest(request).type()).isEqualTo("a");
    assertThat(MessageContent.ofFilaRequest(request).encoded()).isEqualTo(Bytes.EMPTY);
  }

  @Test
  void shouldReadWhatItWrites() {
    Map<String, String> headers = Map.of("name", "value", "\u00e9", "\u20ac".repeat(100), "", "");
    Bytes payload = Bytes.wrap(new byte[300]);

    MessageContent content = MessageContent.of(headers, payload);

    assertThat(content.headers()).isEqualTo(headers);
    assertThat(content.payload()).isEqualTo(payload);
    assertThat(MessageContent.ofRequest(content.encoded())).isEqualTo(content);
  }

  @Test
  void shouldReadAnEmptyMessage() {
    MessageContent content = MessageContent.ofRequest(Bytes.EMPTY);

    assertThat(content).isEqualTo(MessageContent.of(Map.of(), Bytes.EMPTY));
    assertThat(content.headers()).isEmpty();
    assertThat(content.payload()).isEqualTo(Bytes.EMPTY);
  }

  @Test
  void shouldShareTheBytesOfARequest() {
    Bytes request = bytes(QUEUE + HEADER + PAYLOAD + CONTENT_TYPE);

    MessageContent content = MessageContent.ofRequest(request);

    assertThat(content.encoded()).isEqualTo(bytes(HEADER + PAYLOAD + CONTENT_TYPE));
    assertThat(content.encoded().array()).isSameAs(request.array());
    assertThat(content.payload().array()).isSameAs(request.array());
  }

  /** Clients may write fields in any order. */
  @Test
  void shouldOmitFieldsThatOnlyTheBrokerSets() {
    MessageContent content =
        MessageContent.ofRequest(
            bytes(PRIORITY + METADATA + PAYLOAD + "3001" + QUEUE + HEADER + "0d00000000"));

    assertThat(content.encoded()).isEqualTo(bytes(PRIORITY + PAYLOAD + HEADER));
    assertThat(content.headers()).containsExactly(Map.entry("b", "c"));
    assertThat(content.payload()).isEqualTo(Bytes.wrap("d".getBytes(StandardCharsets.UTF_8)));
  }

  /** Protobuf accepts requests with such fields, and treats them like unknown ones. */
  @Test
  void shouldIgnoreFieldsOfAnotherType() {
    String numbers = "1001" + "1801";
    String header = "120a" + "0a0162" + "0801" + "120163" + "1001";

    MessageContent content = MessageContent.ofRequest(bytes(numbers + header + PAYLOAD));

    assertThat(content.encoded()).isEqualTo(bytes(header + PAYLOAD));
    assertThat(content.headers()).containsExactly(Map.entry("b", "c"));
  }

  @Test
  void shouldReplaceHeadersWithTheSameName() {
    MessageContent content =
        MessageContent.of(Map.of("a", "1", "b", "2"), Bytes.EMPTY).withHeaders(Map.of("a", "3"));

    assertThat(content.headers()).isEqualTo(Map.of("a", "3", "b", "2"));
  }

  @Test
  void shouldNotKeepAPayloadInMemoryThatIsNotNeeded() {
    MessageContent content =
        MessageContent.of(Map.of("a", "1"), Bytes.wrap(new byte[1_000])).withoutPayload();

    assertThat(content).isEqualTo(MessageContent.of(Map.of("a", "1"), Bytes.EMPTY));
    assertThat(content.encoded().array()).hasSizeLessThan(100);
  }

  private static Bytes bytes(String hex) {
    return Bytes.wrap(HexFormat.of().parseHex(hex));
  }

  /** Fields 11 and 12 of a fila.v1 request have not been parsed, and may contain anything. */
  @Test
  void shouldTakeTenantAndLimitsOnlyFromARequestOfVez() {
    // Tenant "a", a number in field 11, tenant "b", and the limit "c" with the amount 300.
    Bytes request = bytes(PAYLOAD + "5a0161" + "5801" + "5a0162" + "62060a016310ac02");

    assertThat(MessageContent.ofRequest(request).requestedTenant()).isEqualTo("b");
    assertThat(MessageContent.ofRequest(request).limits()).containsExactly(Map.entry("c", 300));
    assertThat(MessageContent.ofFilaRequest(request).encoded()).isEqualTo(bytes(PAYLOAD));
  }
}
