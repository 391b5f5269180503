package dev.vez.systemtests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.client.BrokerAddress;
import dev.vez.client.Consumer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("clusters")
@Timeout(300)
final class ClusterDemoIT {

  @Test
  void shouldGoOnWithoutItsLeaderAndLoseNothing() {
    List<Path> foldersBefore = DemoFolders.list();
    Set<ProcessHandle> before =
        ProcessHandle.current().descendants().collect(Collectors.toUnmodifiableSet());

    Invocation run = Invocation.of("demo", "--nodes", "3", "--messages", "400");

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    assertThat(run.out())
        .containsPattern("kill -9 of node [123], the leader; node [123] took over after \\d")
        .containsPattern("last quiet message +done after .* done after")
        .containsPattern("last noisy message +done after .* done after")
        .endsWith("Accepted messages that were lost: 0\n");
    assertThat(DemoFolders.list()).isEqualTo(foldersBefore);
    assertThat(ProcessHandle.current().descendants()).allMatch(before::contains);
  }

  @Test
  void shouldFailOverTheQueuesOfAKilledNodeAndLoseNothing() {
    Invocation run = Invocation.of("demo", "--groups");

    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .containsPattern("node 2 +node [13] +\\d+ ms +[1-9]")
        .containsPattern("(node [13]) +\\1 +\\d+ ms +[1-9]")
        .endsWith("caught up in all groups.\nAccepted messages that were lost: 0\n");
  }

  /** Consumes a message with another client, so that no consumer of the demo receives it. */
  @Test
  void shouldFailWhereSomethingIsLost() throws IOException {
    List<Path> before = DemoFolders.list();
    try (ExecutorService aside = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletableFuture<Invocation> running =
          CompletableFuture.supplyAsync(
              () -> Invocation.of("demo", "--nodes", "3", "--messages", "400"), aside);
      try (TestClient thief = TestClient.of(addressOfANode(before))) {
        steal(thief, running::isDone);
      }

      Invocation run = running.join();
      assertThat(run.err()).isEqualTo("Error: accepted messages were lost\n");
      assertThat(run.out()).endsWith("Accepted messages that were lost: 1\n");
      assertThat(run.code()).isOne();
    }
  }

  private static void steal(TestClient thief, BooleanSupplier isTooLate) {
    AtomicBoolean hasStolen = new AtomicBoolean();
    while (!hasStolen.get() && !isTooLate.getAsBoolean()) {
      try (Consumer consumer =
          thief.consume(
              "turns",
              1,
              message -> thief.ack("turns", message.id()).thenRun(() -> hasStolen.set(true)))) {
        CompletableFuture<Void> ended = consumer.ended().toCompletableFuture();
        Conditions.await(() -> hasStolen.get() || ended.isDone());
      }
    }
  }

  /** Reads the client address of a node from its configuration file, once it exists. */
  private static BrokerAddress addressOfANode(List<Path> before) throws IOException {
    List<Path> configs = new ArrayList<>();
    Conditions.await(
        () -> {
          DemoFolders.list().stream()
              .filter(folder -> !before.contains(folder))
              .map(folder -> folder.resolve("node-3").resolve("vez.toml"))
              .filter(Files::exists)
              .forEach(configs::add);
          return !configs.isEmpty();
        });
    Matcher line =
        Pattern.compile("listen_addr = \"(.+)\"").matcher(Files.readString(configs.getFirst()));
    assertThat(line.find()).isTrue();
    return BrokerAddress.parse(line.group(1));
  }
}
