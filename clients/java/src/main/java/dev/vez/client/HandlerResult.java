package dev.vez.client;

import dev.vez.protos.vez.v1.Nack;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a handler ended in a test; see {@link HandlerTester} and {@link TemporaryBroker#drain}.
 *
 * @param job the job, with the amounts that the handler has {@linkplain Job#used() used}
 * @param failure what the handler has thrown; null if it has returned
 */
public record HandlerResult(Job job, @Nullable Throwable failure) {

  /** Fails the test if the job was declined, because a worker would never run it. */
  HandlerResult unlessDeclined() {
    if (failure != null && HandlerRunner.verdictOf(failure) instanceof Decline decline) {
      throw new AssertionError("The job was declined: " + decline.getMessage(), decline);
    }
    return this;
  }

  /** Returns whether the handler has returned, so that the message is acked. */
  public boolean isSuccess() {
    return failure == null;
  }

  /** Returns the value of a {@linkplain JobHandler#returning handler}; null if there is none. */
  public @Nullable Object result() {
    return isSuccess() ? job.output().result() : null;
  }

  /**
   * Returns the messages of {@link Job#chain} and {@link Job#batch} for a queue, with the lane that
   * they inherit; none after a failure.
   */
  public List<Message> published(String queue) {
    return job.output().messages().stream()
        .filter(each -> isSuccess() && each.message().queue().equals(queue))
        .map(each -> each.message().inheriting(job.lane()))
        .toList();
  }

  /**
   * Returns the handler's verdict; null if it has returned, or has failed without one. A failure of
   * the last attempt that a {@link JobType} allows is {@link Permanent}.
   */
  public @Nullable Verdict verdict() {
    if (failure == null) {
      return null;
    }
    Nack nack = HandlerRunner.failureOf(failure, null).nack();
    return job.state().exhaustsAttempts(nack)
        ? new Permanent(nack.getError(), failure)
        : HandlerRunner.verdictOf(failure);
  }
}
