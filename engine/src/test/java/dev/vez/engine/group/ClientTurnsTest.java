package dev.vez.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("Clients take turns")
class ClientTurnsTest {

  private final ClientTurns turns = new ClientTurns();

  @Test
  void aClientDoesNotWaitForTheRequestsOfAnother() {
    for (int i = 0; i < 1_000; i++) {
      add("noisy", i, 100);
    }
    poll(10);
    add("quiet", 0, 100);
    assertThat(poll(2)).extracting(Request::name).contains("quiet");
  }

  @Test
  void aClientWithLargeRequestsGetsNoMoreThanOthers() {
    for (int i = 0; i < 10; i++) {
      add("large", i, 1_000_000);
    }
    for (int i = 0; i < 1_000; i++) {
      add("small", i, 9_000);
    }
    // Each of the large requests is worth about a hundred small ones.
    assertThat(poll(300)).filteredOn(each -> each.name().equals("large")).hasSizeBetween(3, 4);
  }

  @Test
  void aClientThatWasIdleHasNotSavedTurns() {
    add("idle", 0, 100);
    for (int i = 0; i < 1_000; i++) {
      add("busy", i, 100);
    }
    poll(900);
    for (int i = 1; i <= 50; i++) {
      add("idle", i, 100);
    }
    assertThat(poll(50)).filteredOn(each -> each.name().equals("busy")).hasSizeBetween(24, 26);
  }

  @Test
  void theRequestsOfAClientKeepTheirOrder() {
    for (int i = 0; i < 100; i++) {
      add("a", i, i % 7 * 1_000);
      add("b", i, i % 5 * 1_000);
    }
    List<Request> all = poll(200);
    for (String client : List.of("a", "b")) {
      assertThat(all)
          .filteredOn(each -> each.name().equals(client))
          .extracting(Request::number)
          .hasSize(100)
          .isSorted();
    }
    assertThat(turns.isEmpty()).isTrue();
  }

  @Test
  void aTenantDoesNotWaitForTheRequestsOfAnother() {
    for (int i = 0; i < 1_000; i++) {
      turns.add(new Request("shared", i, 100, "noisy"));
    }
    poll(10);
    turns.add(new Request("shared", 0, 100, "quiet"));
    assertThat(poll(2)).extracting(Request::tenant).contains("quiet");
  }

  @Test
  void aClientGainsNothingByHavingManyTenants() {
    for (int i = 0; i < 100; i++) {
      turns.add(new Request("many", i, 100, "tenant-" + i));
      add("single", i, 100);
    }
    assertThat(poll(100)).filteredOn(each -> each.name().equals("single")).hasSize(50);
  }

  private void add(String client, int number, int bytes) {
    turns.add(new Request(client, number, bytes, ""));
  }

  private List<Request> poll(int count) {
    List<Request> requests = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      assertThat(turns.peek()).isNotNull();
      requests.add((Request) turns.poll());
    }
    return requests;
  }

  private record Request(String name, int number, int bytes, String tenant)
      implements CommandRequest {

    @Override
    public Client client() {
      return new Client.Named(name);
    }

    @Override
    public Command command() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void answered(CommandOutcome outcome) {}

    @Override
    public void refused(Rejection reason) {}
  }
}
