package dev.vez.domain.effect;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.record.JobDetails;

/**
 * Asks the leader to start a run of a schedule. Repeated every 10 seconds until the leader has
 * answered, so the leader may discard it.
 *
 * @param queue the queue
 * @param tenant the flow in which the schedule waits
 * @param message the schedule without its payload
 * @param schedule its rule and its planned time
 */
public record ScheduleDue(
    QueueId queue, String tenant, MessageMetadata message, JobDetails.Schedule schedule)
    implements Effect {}
