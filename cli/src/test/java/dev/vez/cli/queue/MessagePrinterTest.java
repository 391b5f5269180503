package dev.vez.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.cli.support.OutputFormat;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Message;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class MessagePrinterTest {

  /** U+202E reverses the text that follows it. */
  @Test
  void shouldPrintNoInvisibleCharactersOfPayloads() {
    StringWriter out = new StringWriter();
    Message message =
        Message.newBuilder().setPayload(ByteString.copyFromUtf8("a\tb\u202Ec\nd")).build();

    new MessagePrinter(OutputFormat.TABLE, new PrintWriter(out, true))
        .print(Delivery.newBuilder().setMessage(message).build());

    assertThat(out.toString().lines().skip(1)).containsExactly("  a\tb?c", "  d");
  }
}
