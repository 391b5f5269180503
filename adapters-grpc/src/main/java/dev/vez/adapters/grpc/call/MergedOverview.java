package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.MonitoringResponses;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Timers;
import dev.vez.protos.vez.v1.GetOverviewRequest;
import dev.vez.protos.vez.v1.GetOverviewResponse;
import dev.vez.protos.vez.v1.ProblemKind;
import dev.vez.protos.vez.v1.QueueOverview;
import io.grpc.Status;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The overview of all Raft groups. Operators need it most during an outage, so a group that does
 * not answer becomes a problem in the response. The call fails only if no group answers.
 */
public final class MergedOverview
    implements GroupQuery.Plan<GetOverviewRequest, GetOverviewResponse> {

  /** Longer than a call waits for an election. */
  private static final long TIMEOUT_MILLIS = 4_000;

  private final Timers timers;

  public MergedOverview(OpenCallRegistry calls) {
    this.timers = calls.timers();
  }

  @Override
  public CompletionStage<Reply<GetOverviewResponse>> run(
      GetOverviewRequest request, GroupQuery<GetOverviewRequest, GetOverviewResponse> query) {
    long offset = Integer.toUnsignedLong(request.getOffset());
    long limit =
        request.getLimit() == 0
            ? Monitoring.ROWS_DEFAULT
            : Integer.toUnsignedLong(request.getLimit());
    // Any group may have all rows up to the end of the page. An invalid limit stays invalid.
    long rows = offset + limit;
    GetOverviewRequest first =
        request.toBuilder()
            .setOffset(0)
            .setLimit((int) Math.max(limit, Math.min(rows, Monitoring.ROWS_MAX)))
            .build();
    Map<GroupId, CompletableFuture<Reply<GetOverviewResponse>>> parts = new LinkedHashMap<>();
    for (GroupId group : query.knownGroups()) {
      Reply<GetOverviewResponse> silent =
          new Reply.Failure<>(RejectionStatus.of(new Rejection.LeaderUnknown()));
      var part = read(query, group, first, rows, GetOverviewResponse.getDefaultInstance());
      parts.put(group, timers.within(TIMEOUT_MILLIS, part, silent).toCompletableFuture());
    }
    return CompletableFuture.allOf(parts.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> page(parts, offset, limit));
  }

  /** Reads pages of one group until it has a number of rows, or all of them. */
  private static CompletionStage<Reply<GetOverviewResponse>> read(
      GroupQuery<GetOverviewRequest, GetOverviewResponse> query,
      GroupId group,
      GetOverviewRequest page,
      long rows,
      GetOverviewResponse earlier) {
    var read =
        query.add(
            earlier,
            group,
            page,
            (some, more) -> more.toBuilder().addAllQueues(some.getQueuesList()).build());
    int end = page.getOffset() + page.getLimit();
    return Reply.then(
        read,
        all ->
            end >= Math.min(rows, all.getTotalQueues())
                ? read
                : read(query, group, page.toBuilder().setOffset(end).build(), rows, all));
  }

  private static Reply<GetOverviewResponse> page(
      Map<GroupId, CompletableFuture<Reply<GetOverviewResponse>>> parts, long offset, long limit) {
    GetOverviewResponse.Builder page = GetOverviewResponse.newBuilder();
    // By name, because a queue is on two pages if its rank changes between them.
    Map<String, QueueOverview> rows = new HashMap<>();
    for (var part : parts.entrySet()) {
      switch (part.getValue().join()) {
        case Reply.Response<GetOverviewResponse>(var response) -> {
          response.getQueuesList().forEach(row -> rows.put(row.getQueue().getName(), row));
          page.setTotalQueues(page.getTotalQueues() + response.getTotalQueues());
          page.setQueuesWithProblems(
              page.getQueuesWithProblems() + response.getQueuesWithProblems());
        }
        case Reply.Failure<GetOverviewResponse> failed -> {
          page.addProblemsBuilder()
              .setKind(ProblemKind.PROBLEM_KIND_GROUP_UNAVAILABLE)
              .setCritical(true)
              .setSummary(
                  part.getKey().publicLabel() + " does not answer, so its queues are not listed");
          if (failed.failure().status().getCode() != Status.Code.UNAVAILABLE
              || page.getProblemsCount() == parts.size()) {
            return failed;
          }
        }
      }
    }
    rows.values().stream()
        .sorted(MonitoringResponses.WORST_FIRST)
        .skip(offset)
        .limit(limit)
        .forEachOrdered(page::addQueues);
    return new Reply.Response<>(page.build());
  }
}
