package dev.vez.ports.api;

/**
 * The result of a redrive.
 *
 * @param moved number of dead letters that have returned to their queues
 * @param left number of dead letters that stay, because unfinished jobs hold their unique keys
 */
public record Redriven(long moved, long left) {}
