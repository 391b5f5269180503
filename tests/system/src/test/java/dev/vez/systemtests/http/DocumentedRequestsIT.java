package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Programs;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the {@code curl} commands of docs/reference/http.md in their order, with a real broker.
 * Compares the output of those after {@code $}. Names in capitals stand for values of earlier
 * responses.
 */
@Timeout(120)
final class DocumentedRequestsIT {

  private static final Pattern COMMAND =
      Pattern.compile("(?m)^(\\$ )?(curl --json .*)(?:\\n(\\{.*))?$");

  /** Fields whose values later commands use. */
  private static final Map<String, Pattern> VALUES =
      Map.of(
          "LEASE_ID", Pattern.compile("\"leaseId\":\"([^\"]+)\""),
          "MESSAGE_ID", Pattern.compile("\"messageId\":\"([^\"]+)\""),
          "PLACE", Pattern.compile("\"place\":\"([^\"]+)\""),
          "KEY_ID", Pattern.compile("\"keyId\":\"([^\"]+)\""),
          "CHECKPOINT_ID", Pattern.compile("^\\{\"id\":\"([^\"]+)\""),
          "FILE", Pattern.compile("\"files\":\\[\\{\"name\":\"([^\"]+)\""));

  private static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final Pattern TIME = Pattern.compile("(?<=At\":\")[^\"]+");
  private static final Pattern MILLIS =
      Pattern.compile("(?<=\"(leaseMs|deadlineMs|firstDeliveryMs)\":\")[^\"]+");

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  @Tag("ci")
  void shouldRunEveryDocumentedRequest() throws IOException, InterruptedException {
    Programs.assumeInstalled("curl");
    String page = Files.readString(Path.of("../..", "docs", "reference", "http.md"));
    Map<String, String> values = new HashMap<>();
    SoftAssertions problems = new SoftAssertions();
    Broker broker = brokers.create().withHttp().start("groups.max=1");
    for (MatchResult command : COMMAND.matcher(page).results().toList()) {
      String line = command.group(2).replace("localhost:5580", "127.0.0.1:" + broker.httpPort());
      for (Map.Entry<String, String> value : values.entrySet()) {
        line = line.replaceAll("\\b" + value.getKey() + "\\b", value.getValue());
      }
      String output = run(line);
      if (command.group(1) != null) {
        problems.assertThat(normalized(output)).as(line).isEqualTo(normalized(command.group(3)));
      } else if (line.endsWith("/MoveGroup")) {
        problems.assertThat(output).as(line).contains("form a cluster first");
      } else if (!line.contains("ClusterAdmin")) {
        problems.assertThat(output).as(line).doesNotContain("\"code\"");
      }
      VALUES.forEach(
          (name, pattern) ->
              pattern
                  .matcher(output)
                  .results()
                  .findFirst()
                  .ifPresent(found -> values.put(name, found.group(1))));
    }
    problems.assertAll();
  }

  @Test
  void shouldDocumentEveryMethod() throws IOException {
    String page = Files.readString(Path.of("../..", "docs", "reference", "http.md"));
    List<String> methods =
        Stream.of(
                VezServiceGrpc.getServiceDescriptor(),
                VezAdminGrpc.getServiceDescriptor(),
                ClusterAdminGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> method.getType() == MethodType.UNARY)
            .<String>map(MethodDescriptor::getFullMethodName)
            .toList();

    assertThat(methods)
        .hasSizeGreaterThan(30)
        .allSatisfy(method -> assertThat(page).containsPattern("curl .*/api/" + method + "\\b"));
  }

  private static String run(String command) throws IOException, InterruptedException {
    Process curl =
        new ProcessBuilder("sh", "-c", command.replaceFirst("^curl", "curl --silent --show-error"))
            .redirectErrorStream(true)
            .start();
    String output = new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(curl.waitFor()).as("%s: %s", command, output).isZero();
    return output.strip();
  }

  private static String normalized(String output) {
    String text = output.replaceAll("(?<=\"leaseId\":\")[^\"]+", "LEASE_ID");
    text = UUID.matcher(text).replaceAll("ID");
    text = TIME.matcher(text).replaceAll("TIME");
    return MILLIS.matcher(text).replaceAll("MILLIS");
  }
}
