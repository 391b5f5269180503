package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.NackResult;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class SettleCodecTest {

  private static final LeasedMessage JOB =
      new LeasedMessage(new MessageId(1, 2), new LeaseId(3, 4));

  @Test
  void shouldReadDeclinedAndAbandonedJobs() {
    SettleRequest.Builder builder = SettleRequest.newBuilder();
    var token = LeaseToken.of(JOB.id(), JOB.lease());
    builder
        .addNacksBuilder()
        .setLeaseId(token)
        .setJobType("report")
        .getDeclineBuilder()
        .setUnknownType(true);
    builder.addNacksBuilder().setLeaseId(token).setJobType("export").setAbandoned(true);
    SettleRequest request = builder.build();

    assertThat(
            SettleCodec.input("orders", request, Bytes.wrap(request.toByteArray()), false)
                .map(SettleInput::settlements))
        .isEqualTo(
            Result.accepted(
                List.of(
                    new Settlement.Nack(
                        JOB,
                        "",
                        WorkReport.NONE,
                        new Verdict.Decline(true),
                        "",
                        false,
                        "report",
                        -1),
                    new Settlement.Nack(JOB, "", WorkReport.NONE, null, "", true, "export", -1))));
  }

  @Test
  void shouldTellABackoffOfZeroFromNone() {
    SettleRequest.Builder builder = SettleRequest.newBuilder();
    var token = LeaseToken.of(JOB.id(), JOB.lease());
    builder.addNacksBuilder().setLeaseId(token);
    builder.addNacksBuilder().setLeaseId(token).setBackoffMs(0);
    builder.addNacksBuilder().setLeaseId(token).setBackoffMs(-1); // The largest unsigned number.
    SettleRequest request = builder.build();

    assertThat(
            SettleCodec.input("orders", request, Bytes.wrap(request.toByteArray()), false)
                .map(
                    input ->
                        input.settlements().stream()
                            .map(nack -> ((Settlement.Nack) nack).backoffMillis())
                            .toList()))
        .isEqualTo(Result.accepted(List.of(-1L, 0L, Long.MAX_VALUE)));
  }

  @Test
  void shouldReportOneResultForEachNack() {
    List<Result<Settled>> results =
        List.of(
            Result.accepted(Settled.APPLIED),
            Result.accepted(Settled.RETRYING),
            Result.rejected(new Rejection.LeaseLost("orders", "id")),
            Result.accepted(Settled.POSTPONED),
            Result.accepted(Settled.DEAD),
            Result.accepted(Settled.DROPPED),
            Result.accepted(Settled.CANCELLED));

    SettleResponse response =
        SettleCodec.response(new SettleCodec.Outline(7, 1, 5), Result.accepted(results));

    assertThat(response.getResults(1)).isEqualTo(SettleStatus.SETTLE_STATUS_SETTLED);
    assertThat(response.getNackResultsList())
        .containsExactly(
            NackResult.NACK_RESULT_RETRYING,
            NackResult.NACK_RESULT_UNSPECIFIED,
            NackResult.NACK_RESULT_POSTPONED,
            NackResult.NACK_RESULT_DEAD,
            NackResult.NACK_RESULT_DROPPED);
  }

  @Test
  void shouldRejectARetryKeyInAnAck() {
    SettleRequest.Builder builder = SettleRequest.newBuilder();
    builder
        .addDoneBuilder()
        .setLeaseId(LeaseToken.of(new MessageId(1, 2), new LeaseId(3, 4)))
        .addPublishBuilder()
        .getRetryBuilder()
        .setKey("random");
    SettleRequest request = builder.build();

    assertThat(SettleCodec.input("orders", request, Bytes.wrap(request.toByteArray()), false))
        .isInstanceOf(Result.Rejected.class)
        .asString()
        .contains("done.publish.retry");
  }
}
