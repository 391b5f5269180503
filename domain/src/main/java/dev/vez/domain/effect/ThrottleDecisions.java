package dev.vez.domain.effect;

/**
 * Reports how often tokens were requested from a token bucket.
 *
 * @param sharedLimit name of the shared limit
 * @param taken tokens granted, 0 or greater
 * @param refused how often a message had to wait for a token, 0 or greater
 */
public record ThrottleDecisions(String sharedLimit, int taken, int refused) implements Effect {}
