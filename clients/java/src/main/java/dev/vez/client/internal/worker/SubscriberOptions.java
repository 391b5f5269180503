package dev.vez.client.internal.worker;

import java.time.Duration;

/**
 * What a {@link Subscriber} needs of the validated {@code ConsumeOptions}.
 *
 * @param prefetch 0 if it is adaptive
 * @param maxJobs 0 for no limit
 * @param timeout the client's timeout for calls
 */
public record SubscriberOptions(
    int concurrency, int prefetch, long maxJobs, Duration shutdownTimeout, Duration timeout) {}
