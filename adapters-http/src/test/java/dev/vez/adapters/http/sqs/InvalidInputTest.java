package dev.vez.adapters.http.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Input that SQS rejects is not ignored or misread. */
class InvalidInputTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'DelaySeconds': [60]                                                         | DelaySeconds must be
          'MessageGroupId': {'id': 'acme'}                                             | MessageGroupId must be
          'MessageAttributes': [{'Name': 'a'}]                                         | must be a map
          'MessageAttributes': {'VEZ-Source': {'DataType': 'String', 'StringValue': 'x'}} | reserved
          'MessageAttributes': {'aws.a': {'DataType': 'String', 'StringValue': 'x'}}   | attribute name
          'MessageAttributes': {'a..b': {'DataType': 'String', 'StringValue': 'x'}}    | attribute name
          'MessageAttributes': {'a b': {'DataType': 'String', 'StringValue': 'x'}}     | attribute name
          'MessageAttributes': {'a': {'DataType': 'Number', 'StringValue': 'x'}}       | not a number
          'MessageAttributes': {'a': {'DataType': 'String', 'StringValue': 'x', 'StringListValues': ['y']}} | one value
          'MessageSystemAttributes': {'Trace': {'DataType': 'String', 'StringValue': 'x'}} | AWSTraceHeader
          """)
  void shouldRejectAMessage(String parameter, String error) {
    assertThatThrownBy(() -> send(parameter))
        .isInstanceOf(SqsError.class)
        .hasMessageContaining(error);
  }

  @Test
  void shouldAcceptEmptyAndNullParameters() {
    SentMessage sent =
        send(
            """
            'DelaySeconds': null, 'MessageSystemAttributes': '', 'MessageAttributes':
              {'a.b-c_d': {'DataType': 'Number.int', 'StringValue': '-1.5e3', 'StringListValues': []}}
            """);

    assertThat(sent.message().getHeadersMap()).containsEntry("a.b-c_d", "-1.5e3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          RedrivePolicy      | {'deadLetterTargetArn': 'arn:aws:sqs:r:1:dead', 'maxRecieveCount': 3}
          RedriveAllowPolicy | {'redrivePermission': 'allowAll', 'sourceQueueArns': ['arn:aws:sqs:r:1:a']}
          RedriveAllowPolicy | {'redrivePermission': 'byQueue', 'sourceQueueArn': ['arn:aws:sqs:r:1:a']}
          Policy             | policy.json
          """)
  void shouldRejectAQueueAttribute(String name, String value) {
    JsonObject attributes = new JsonObject();
    attributes.addProperty(name, value.replace('\'', '"'));

    assertThatThrownBy(() -> QueueAttribute.parse("jobs", attributes))
        .hasMessageContaining("Invalid " + name);
  }

  @Test
  void shouldDeliverAttributesWhateverTypesAnotherProducerClaims() {
    JsonObject attributes =
        MessageAttributes.of(Map.of("a", "1", "b", "2", "sqs.types", "{\"a\": [], \"b\": 7}"));

    assertThat(attributes.asMap().values())
        .extracting(each -> each.getAsJsonObject().get("DataType").getAsString())
        .containsExactly("String", "String");
  }

  private static SentMessage send(String parameters) {
    String json = "{'MessageBody': 'x', " + parameters + "}";
    return SentMessage.of(
        SqsRequest.parse(json.replace('\'', '"')),
        "jobs",
        _ -> {
          throw new AssertionError("A small message does not depend on its queue");
        });
  }
}
