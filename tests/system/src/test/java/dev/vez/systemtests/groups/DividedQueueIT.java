package dev.vez.systemtests.groups;

import static dev.vez.systemtests.server.Answers.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.FindGroupsRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of docs/operations/scaling.md, which divides one queue among Raft groups. */
@Tag("ci")
@Timeout(180)
final class DividedQueueIT {

  private static final Path PAGE = Path.of("../..", "docs", "operations", "scaling.md");
  private static final List<String> QUEUES = List.of("jobs-0", "jobs-1", "jobs-2", "jobs-3");

  /** The tenant of each message that the example publishes. */
  private static final List<String> TENANTS =
      List.of("acme", "initech", "soylent", "wonka", "acme");

  /** Handlers print concurrently, so their line breaks can be anywhere between the reports. */
  private static final Pattern REPORT = Pattern.compile("[a-z]+ runs in jobs-\\d");

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  @Test
  void shouldGiveEachQueueAGroupAndKeepEachTenantInOneQueue() throws Exception {
    Programs.assumePythonModules("grpc");
    Broker broker = brokers.start("groups.max=4");
    MatchResult loop = findInPage("for i in ([\\d ]+); do vez (.*); done");
    for (String i : loop.group(1).split(" ", -1)) {
      broker.vez(loop.group(2).replace("$i", i));
    }

    List<String> reports = run(findInPage("(?s)```python\n(.*?)```").group(1), broker);

    assertThat(reports)
        .containsExactlyInAnyOrderElementsOf(
            TENANTS.stream().map(tenant -> tenant + " runs in " + queueOf(tenant)).toList());
    assertThat(TENANTS).map(DividedQueueIT::queueOf).containsAll(QUEUES);
    var request = FindGroupsRequest.newBuilder().addAllQueues(QUEUES).build();
    assertThat(
            join(broker.client().call(VezServiceGrpc.getFindGroupsMethod(), request))
                .getGroupsList())
        .containsExactlyElementsOf(QUEUES);
  }

  /** Another process, in another language, must choose the same queue as the example. */
  private static String queueOf(String tenant) {
    CRC32 hash = new CRC32();
    hash.update(tenant.getBytes(UTF_8));
    return QUEUES.get((int) (hash.getValue() % QUEUES.size()));
  }

  private static MatchResult findInPage(String regex) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(PAGE))
        .results()
        .findFirst()
        .orElseThrow();
  }

  /** Runs the program until it has reported a job for each message, and returns the reports. */
  private List<String> run(String program, Broker broker) throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder("python3", "-B", "-u", "-c", program)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("VEZ_ADDR", broker.url());
    builder.environment().put("PYTHONPATH", Path.of("../..", "clients", "python").toString());
    Process python = builder.start();
    try {
      Attempts.until(
          "all jobs to run",
          Duration.ofMinutes(2),
          () -> reportsIn(output).size() >= TENANTS.size() || !python.isAlive());
      assertThat(python.isAlive())
          .as("still running after:%n%s", Files.readString(output))
          .isTrue();
      return reportsIn(output);
    } finally {
      python.destroyForcibly().waitFor();
    }
  }

  private static List<String> reportsIn(Path output) {
    return REPORT.matcher(Folders.read(output)).results().map(MatchResult::group).toList();
  }
}
