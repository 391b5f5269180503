package dev.vez.adapters.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.ManualTime;
import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.Route;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.GetOverviewRequest;
import dev.vez.protos.vez.v1.GetOverviewResponse;
import dev.vez.protos.vez.v1.ProblemKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class MergedOverviewTest {

  private static final int QUEUES = 450;

  private final ManualTime time = new ManualTime();
  private final Map<String, Rejection> rejections = new HashMap<>();

  @Test
  void shouldReturnAPageBeyondTheLimitOfOneResponse() {
    GetOverviewResponse page = page(QUEUES - 1);

    // The queues of billing come first, because they have a problem.
    assertThat(page.getQueuesList())
        .extracting(row -> row.getQueue().getName())
        .containsExactly("449-billing", "000-default");
    assertThat(page.getTotalQueues()).isEqualTo(2 * QUEUES);
  }

  @Test
  void shouldShowAGroupWithoutALeaderAsAProblem() {
    rejections.put("default", new Rejection.LeaderUnknown());

    assertThat(page(0).getTotalQueues()).isEqualTo(QUEUES);
    assertThat(page(0).getProblems(0).getSummary()).startsWith("Group default does not answer");
  }

  @Test
  void shouldIgnoreADeletedGroup() {
    rejections.put("billing", new Rejection.GroupNotFound("billing"));

    assertThat(page(0).getProblemsList()).isEmpty();
  }

  @Test
  void shouldFailIfAGroupRejectsTheCallerOrNoGroupAnswers() {
    rejections.put("billing", new Rejection.Unauthenticated("revoked"));
    assertThat(reply(0)).isInstanceOf(Reply.Failure.class);

    rejections.put("billing", new Rejection.LeaderUnknown());
    rejections.put("default", new Rejection.LeaderUnknown());
    assertThat(reply(0)).isInstanceOf(Reply.Failure.class);
  }

  private GetOverviewResponse page(int offset) {
    return ((Reply.Response<GetOverviewResponse>) reply(offset)).response();
  }

  private Reply<GetOverviewResponse> reply(int offset) {
    return new MergedOverview(new OpenCallRegistry(1_000, time, time))
        .run(
            GetOverviewRequest.newBuilder().setOffset(offset).setLimit(2).build(),
            new GroupQuery<>(
                List.of(GroupId.DEFAULT, new GroupId(1, "billing")),
                CompletableFuture::new,
                this::answer))
        .toCompletableFuture()
        .join();
  }

  private CompletionStage<Result<Reply<GetOverviewResponse>>> answer(
      Route route, GetOverviewRequest request) {
    String group = ((Route.ToGroup) route).name();
    if (rejections.containsKey(group)) {
      return Result.completed(rejections.get(group));
    }
    assertThat(request.getLimit()).isBetween(1, Monitoring.ROWS_MAX);
    GetOverviewResponse.Builder page = GetOverviewResponse.newBuilder().setTotalQueues(QUEUES);
    for (int i = request.getOffset();
        i < Math.min(QUEUES, request.getOffset() + request.getLimit());
        i++) {
      var row = page.addQueuesBuilder();
      row.getQueueBuilder().setName("%03d-%s".formatted(i, group));
      if (group.equals("billing")) {
        row.getProblemBuilder().setKind(ProblemKind.PROBLEM_KIND_BACKLOG);
      }
    }
    return CompletableFuture.completedFuture(Result.accepted(new Reply.Response<>(page.build())));
  }
}
