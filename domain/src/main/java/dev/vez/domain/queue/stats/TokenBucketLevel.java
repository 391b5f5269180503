package dev.vez.domain.queue.stats;

/**
 * Contents and limits of a token bucket at the group's log time. A token is 1,000,000 micro-tokens.
 *
 * @param sharedLimit name of the shared limit
 * @param tokensMicros contents in micro-tokens
 * @param rateMicros tokens gained, in micro-tokens per second
 * @param burstMicros capacity in micro-tokens
 */
public record TokenBucketLevel(
    String sharedLimit, long tokensMicros, long rateMicros, long burstMicros) {}
