package dev.vez.simulation.mutant;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.simulation.world.NodeFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Defects in how entries are applied, identical on all nodes. */
final class EntryMutants {

  private EntryMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "ack-without-fence",
            "An ack settles a message regardless of the lease ID.",
            "etcd 3.4.3 locks",
            Patches.commands(
                command ->
                    command instanceof AckMessages ack
                        ? new AckMessages(
                            ack.queue(),
                            ack.messages().stream()
                                .map(message -> new LeasedMessage(message.id(), LeaseId.NONE))
                                .toList())
                        : command)),
        new Mutant(
            "nack-without-fence",
            "A nack ends a lease regardless of the lease ID.",
            "etcd 3.4.3 locks",
            Patches.commands(
                command ->
                    command instanceof NackMessage nack
                        ? new NackMessage(
                            nack.queue(),
                            nack.message(),
                            LeaseId.NONE,
                            nack.verdict(),
                            nack.error(),
                            nack.failedAtMillis())
                        : command)),
        new Mutant(
            "extend-without-fence",
            "A lease is extended regardless of the lease ID.",
            "etcd 3.4.3 locks",
            Patches.commands(
                command ->
                    command instanceof ExtendLease extend
                        ? new ExtendLease(
                            extend.queue(), extend.message(), LeaseId.NONE, extend.durationMillis())
                        : command)),
        new Mutant(
            "extend-forgotten",
            "An extension succeeds without any effect.",
            "",
            Patches.commands(
                command ->
                    command instanceof ExtendLease extend
                        ? new ExtendLease(extend.queue(), extend.message(), extend.lease(), 1)
                        : command)),
        new Mutant(
            "detach-takes-all",
            "When a stream ends, messages that were already sent return to the queue too.",
            "",
            Patches.commands(
                command ->
                    command instanceof DetachConsumer detach
                        ? new DetachConsumer(detach.queue(), detach.consumer(), LeaseId.NONE)
                        : command)),
        new Mutant(
            "detach-lost",
            "A disconnected consumer remains attached, with its credit.",
            "",
            Patches.commands(
                command ->
                    command instanceof DetachConsumer detach
                        ? new DetachConsumer(
                            detach.queue(), new ConsumerId(Long.MAX_VALUE, 1), detach.sent())
                        : command)),
        new Mutant(
            "credit-by-increment",
            "Renewed credit counts twice.",
            "",
            Patches.commands(
                command ->
                    command instanceof GrantCredit grant
                        ? new GrantCredit(
                            grant.queue(), grant.consumer(), grant.creditUpTo() * 2, grant.sent())
                        : command)),
        new Mutant(
            "credit-at-attach-doubled",
            "A consumer starts with twice its credit.",
            "",
            Patches.commands(
                command ->
                    command instanceof AttachConsumer attach
                        ? new AttachConsumer(
                            attach.queue(), attach.consumer(), attach.creditUpTo() * 2)
                        : command)),
        new Mutant(
            "weight-ignored",
            "All tenants have the same weight.",
            "",
            publishing(
                message ->
                    new NewMessage(
                        message.tenant(),
                        message
                            .metadata()
                            .withWeightAndLimits(
                                1, message.metadata().sharedLimits(), message.metadata().amounts()),
                        message.payload(),
                        message.idempotencyKey(),
                        message.publication()))),
        new Mutant(
            "verdict-lost",
            "A message is not stored under the tenant that its script chose.",
            "",
            publishing(
                message ->
                    new NewMessage(
                        "default",
                        message.metadata(),
                        message.payload(),
                        message.idempotencyKey(),
                        message.publication()))),
        new Mutant(
            "enqueue-applied-twice",
            "A publish is applied twice.",
            "",
            Patches.commands(
                command ->
                    command instanceof PublishMessages publish
                        ? new PublishMessages(
                            publish.queue(), twice(publish.messages()), publish.tenantBytesMax())
                        : command)),
        new Mutant(
            "stale-term-carried-out",
            "An entry of a deposed leader is applied.",
            "Redis-Raft",
            Patches.entries(
                (proposal, term) ->
                    new Proposal(
                        term, proposal.sequence(), proposal.logTimeMicros(), proposal.commands()))),
        new Mutant(
            "log-time-fast",
            "Log time runs ahead of every clock.",
            "JRaft before 1.2.4",
            Patches.entries(
                (proposal, _) ->
                    new Proposal(
                        proposal.expectedTerm(),
                        proposal.sequence(),
                        proposal.logTimeMicros() + 10_000_000,
                        proposal.commands()))),
        new Mutant(
            "log-time-frozen",
            "Log time advances only every ten minutes.",
            "",
            Patches.entries(
                (proposal, _) ->
                    new Proposal(
                        proposal.expectedTerm(),
                        proposal.sequence(),
                        proposal.logTimeMicros() - proposal.logTimeMicros() % 600_000_000,
                        proposal.commands()))));
  }

  /** Returns a broker in which changes of settings that set one setting become other changes. */
  static NodeFactory changing(Setting setting, UnaryOperator<SettingsChange> other) {
    return Patches.commands(
        command ->
            command instanceof ChangeSettings(var change, var limits)
                    && change.settings().has(setting)
                ? new ChangeSettings(other.apply(change), limits)
                : command);
  }

  /** Returns a change with another value for one setting. */
  static SettingsChange with(SettingsChange change, Setting setting, long value) {
    return new SettingsChange(
        change.target(),
        change.mode(),
        change.settings().with(setting, value),
        change.clear(),
        change.text(),
        change.clientId());
  }

  static NodeFactory publishing(UnaryOperator<NewMessage> patch) {
    return Patches.commands(
        command ->
            command instanceof PublishMessages publish
                ? publish.with(publish.messages().stream().map(patch).toList())
                : command);
  }

  private static List<NewMessage> twice(List<NewMessage> messages) {
    List<NewMessage> both = new ArrayList<>(messages);
    for (NewMessage message : messages) {
      both.add(
          new NewMessage(
              new MessageId(message.id().high(), ~message.id().low()),
              message.tenant(),
              message.metadata().weight(),
              message.metadata().sharedLimits(),
              message.metadata().amounts(),
              message.metadata().publishedAtMillis(),
              message.payload(),
              ""));
    }
    return both;
  }
}
