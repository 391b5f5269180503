/** Runs the outbox relay with a real PostgreSQL server. */
@NullMarked
package dev.vez.systemtests.outbox;

import org.jspecify.annotations.NullMarked;
