/**
 * Read-only estimates between two entries: why messages wait, for how long, and how many workers a
 * queue could use.
 */
@NullMarked
package dev.vez.domain.queue.query;

import org.jspecify.annotations.NullMarked;
