package dev.vez.ports.api;

import dev.vez.domain.id.MessageId;
import java.util.List;

/**
 * The jobs behind a problem of the workers: a declined type, a tenant's type whose handlers hang,
 * or one job that is suspected of killing its workers.
 *
 * @param kind {@link Problem.Kind#DECLINED}, {@link Problem.Kind#HANDLERS_HANG} or {@link
 *     Problem.Kind#WORKERS_LOST}
 * @param jobType the type that the worker has reported; empty for none, and for a suspect
 * @param isUnknownType whether the jobs are declined for their type, and not for their payload
 * @param tenants the tenants of the latest jobs, the latest first; 1 to 5
 * @param message the latest job
 * @param count number of declines, abandoned handlers or losses
 * @param error the beginning of the latest error; empty for none
 * @param isDead whether the latest job is a dead letter
 * @param firstAgoMillis time since the first of these events
 * @param lastAgoMillis time since the latest one
 * @param unsuccessfulMillis for declined jobs, time since a job of the type has succeeded, at most
 *     {@code firstAgoMillis}
 */
public record ProblemCause(
    Problem.Kind kind,
    String jobType,
    boolean isUnknownType,
    List<String> tenants,
    MessageId message,
    long count,
    String error,
    boolean isDead,
    long firstAgoMillis,
    long lastAgoMillis,
    long unsuccessfulMillis) {

  ProblemCause withoutError() {
    return new ProblemCause(
        kind,
        jobType,
        isUnknownType,
        tenants,
        message,
        count,
        "",
        isDead,
        firstAgoMillis,
        lastAgoMillis,
        unsuccessfulMillis);
  }
}
