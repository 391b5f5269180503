package dev.vez.adapters.grpc;

import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.record.SweepTask;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.ScriptPreview;
import dev.vez.ports.api.UnfinishedMembers;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Records requests and returns what a test has set. */
public final class FakeQueueMaintenance implements QueueMaintenance {

  final List<Record> requests = new CopyOnWriteArrayList<>();
  public volatile PeekedMessages peeked = new PeekedMessages(List.of(), "");

  @Override
  public CompletionStage<Result<PeekedMessages>> peek(Peek peek) {
    requests.add(peek);
    return CompletableFuture.completedStage(Result.accepted(peeked));
  }

  @Override
  public CompletionStage<Result<Long>> cancelAll(String queue, String tenant) {

    return CompletableFuture.completedStage(Result.accepted(8L));
  }

  @Override
  public CompletionStage<Result<TenantErased>> eraseTenant(String tenant) {
    return CompletableFuture.completedStage(
        Result.accepted(new TenantErased(new SweepId(1, 0), tenant, 8, true)));
  }

  @Override
  public CompletionStage<Result<Done>> stopJob(String queue, MessageId message, boolean isDropped) {

    return CompletableFuture.completedStage(Result.accepted(Done.INSTANCE));
  }

  @Override
  public CompletionStage<Result<LanePage>> lanes(
      String queue, String tenant, String onlyLane, String from) {
    return CompletableFuture.completedStage(Result.accepted(new LanePage(List.of(), "", 0)));
  }

  @Override
  public CompletionStage<Result<Done>> pause(
      String queue, String tenant, String lane, long millis) {
    return CompletableFuture.completedStage(Result.accepted(Done.INSTANCE));
  }

  @Override
  public CompletionStage<Result<Long>> purge(Purge purge) {
    requests.add(purge);
    return CompletableFuture.completedStage(Result.accepted(7L));
  }

  @Override
  public CompletionStage<Result<ScriptPreview.Sample>> previewScript(
      String queue, String onEnqueueScript, boolean isRestricted) {
    return CompletableFuture.completedStage(
        Result.accepted(new ScriptPreview.Sample(List.of(), 0)));
  }

  @Override
  public CompletionStage<Result<Done>> changeMessage(
      String queue, String place, ChangeMessage.Action action) {
    return CompletableFuture.completedStage(Result.accepted(Done.INSTANCE));
  }

  @Override
  public CompletionStage<Result<Long>> retry(String queue, SweepTask.Retry filter) {
    requests.add(filter);
    return CompletableFuture.completedStage(Result.accepted(9L));
  }

  @Override
  public CompletionStage<Result<Done>> changeBatch(
      JobKey key, @Nullable MessageId followUp, ChangeBatch.Action action) {
    return CompletableFuture.completedStage(Result.accepted(Done.INSTANCE));
  }

  @Override
  public CompletionStage<Result<Done>> changeSchedule(JobKey key, ChangeSchedule.Action action) {
    return CompletableFuture.completedStage(Result.accepted(Done.INSTANCE));
  }

  @Override
  public CompletionStage<Result<UnfinishedMembers>> batchMembers(
      JobKey key, Predicate<String> queueFilter) {
    return CompletableFuture.completedStage(
        Result.accepted(new UnfinishedMembers(List.of(), 0, false)));
  }
}
