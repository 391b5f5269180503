package dev.vez.domain.command;

import dev.vez.domain.id.LeaseId;

/**
 * The outcome of applying a command. Each command declares its own as {@code Outcome}; the records
 * here are shared by several commands. A rejection is an outcome like any other, never an
 * exception.
 */
public sealed interface CommandOutcome
    permits CommandOutcome.Applied,
        CommandOutcome.CallerRevoked,
        CommandOutcome.CallerNotPermitted,
        PublishMessages.Outcome,
        AckMessages.Outcome,
        AckAndPublish.Outcome,
        NackMessage.Outcome,
        ExtendLease.Outcome,
        ReleaseLeases.Outcome,
        FailLeases.Outcome,
        AttachConsumer.Outcome,
        DetachConsumer.Outcome,
        GrantCredit.Outcome,
        StartSweep.Outcome,
        EraseTenant.Outcome,
        CloseBatch.Outcome,
        CancelMessages.Outcome,
        ChangeMessage.Outcome,
        RunSchedules.Outcome,
        DeclareSchedules.Outcome,
        StopJob.Outcome,
        PauseDeliveries.Outcome,
        DeleteQueue.Outcome,
        ChangeSettings.Outcome,
        SetConfig.Outcome,
        AddMember.Outcome,
        GroupCommand.Outcome,
        RemoveMember.Outcome,
        CreateApiKey.Outcome,
        RevokeApiKey.Outcome,
        SetApiKeyGrants.Outcome {

  /**
   * Rejected: the message was delivered again and now has a later lease than the caller's.
   *
   * @param current the current lease
   */
  record LeaseLost(LeaseId current)
      implements AckMessages.MessageOutcome,
          AckAndPublish.Outcome,
          NackMessage.Outcome,
          ExtendLease.Outcome {}

  /**
   * The message has no current lease: it is unknown, was never delivered, is settled, or its lease
   * has expired.
   */
  record LeaseNotFound()
      implements StopJob.Outcome,
          AckMessages.MessageOutcome,
          AckAndPublish.Outcome,
          NackMessage.Outcome,
          ExtendLease.Outcome {}

  /** The queue does not exist. */
  record QueueNotFound()
      implements StopJob.Outcome,
          PauseDeliveries.Outcome,
          PublishMessages.Outcome,
          AckAndPublish.Outcome,
          AckMessages.Outcome,
          NackMessage.Outcome,
          ExtendLease.Outcome,
          AttachConsumer.Outcome,
          StartSweep.Outcome,
          CancelMessages.Outcome,
          RunSchedules.Outcome,
          DeclareSchedules.Outcome,
          ChangeSettings.Outcome,
          DeleteQueue.Outcome {}

  /** There is no API key with this ID. */
  record ApiKeyNotFound() implements RevokeApiKey.Outcome, SetApiKeyGrants.Outcome {}

  /**
   * Rejected: the caller's API key was revoked before the command was applied, or the caller has no
   * key although keys are now required.
   */
  record CallerRevoked()
      implements CommandOutcome,
          CreateApiKey.Outcome,
          RevokeApiKey.Outcome,
          SetApiKeyGrants.Outcome {}

  /** Rejected: the caller's API key lost the permission before the command was applied. */
  record CallerNotPermitted()
      implements CommandOutcome, CreateApiKey.Outcome, RevokeApiKey.Outcome {}

  /** The command was applied; there is nothing else to report. */
  record Applied() implements CommandOutcome {}
}
