/**
 * All commands that a log entry may contain. Commands are deterministic: the leader chose time, IDs
 * and script results before proposing them.
 *
 * <p>More than 25 classes, because there is one file per command.
 */
@NullMarked
package dev.vez.domain.command;

import org.jspecify.annotations.NullMarked;
