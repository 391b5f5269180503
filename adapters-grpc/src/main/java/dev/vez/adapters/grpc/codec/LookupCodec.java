package dev.vez.adapters.grpc.codec;

import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.record.JobDetails;
import dev.vez.ports.api.Lookup;
import dev.vez.protos.vez.v1.JobState;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.Repeat;
import dev.vez.protos.vez.v1.ScheduledRun;
import java.util.concurrent.CompletionStage;

/** Converts lookups between protobuf and the types of the API port. */
public final class LookupCodec {

  private LookupCodec() {}

  /**
   * Converts a request.
   *
   * @param cancelled completes when the call is cancelled
   */
  public static Lookup request(LookupRequest request, CompletionStage<Void> cancelled) {
    return new Lookup(
        request.getQueue(),
        request.getTenant(),
        request.getUniqueKey(),
        request.getMessageId(),
        Integer.toUnsignedLong(request.getWaitMs()),
        cancelled,
        /* isBound= */ false);
  }

  public static LookupResponse response(JobStatus status) {
    LookupResponse.Builder response =
        LookupResponse.newBuilder()
            .setState(JobState.valueOf("JOB_STATE_" + status.state()))
            .setDueInMs(status.dueInMillis())
            .setResult(WireTypes.shared(status.result()))
            .setError(status.error());
    MessageMetadata message = status.message();
    if (message != null) {
      response.setMessageId(message.id().toString()).setAttempts(message.attempts());
      BatchCounts counts = message.traits().counts();
      if (counts != null) {
        response.setCounts(BatchCodec.counts(counts));
      }
    }
    switch (status.details()) {
      case JobDetails.Progress(var progress) -> response.setProgress(WireTypes.shared(progress));
      case JobDetails.Batch batch ->
          response.setCounts(BatchCodec.counts(batch.reportedCounts())).setClosed(batch.isClosed());
      case JobDetails.Schedule schedule ->
          response
              .setRepeat(repeat(schedule.rule()))
              .setNextRunMs(schedule.nextRunMillis())
              .setLastRunMs(schedule.runs().lastMillis())
              .setSkippedRuns(schedule.runs().skipped())
              .setPaused(schedule.isPaused());
      case JobDetails.None _, JobDetails.Outcome _ -> {}
    }
    return response.build();
  }

  static ScheduledRun run(MessageTraits.Run run) {
    return ScheduledRun.newBuilder()
        .setSchedule(run.schedule())
        .setPlannedMs(run.plannedMillis())
        .build();
  }

  static Repeat repeat(Recurrence rule) {
    return Repeat.newBuilder()
        .setEveryMs(rule.everyMillis())
        .setJitterMs(rule.jitterMillis())
        .setCatchUpMs(rule.catchUpMillis())
        .setCron(rule.cron())
        .setZone(rule.zone())
        .build();
  }
}
