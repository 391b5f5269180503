package dev.vez.domain.command;

/**
 * Records how far the leader's wall clock is ahead of log time. The offset converts log times into
 * times for users, and lets a restored backup compute its age. No deadline depends on it.
 *
 * @param millis the wall clock minus log time; negative if the wall clock is behind
 */
public record SetClockOffset(long millis) implements Command {}
