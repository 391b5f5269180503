/**
 * The outbox relay, {@code vez relay}: publishes the rows of the PostgreSQL table {@code
 * vez_outbox}, and deletes them (docs/guides/outbox.md, ADR 47). Start with {@link Relay}.
 */
@NullMarked
package dev.vez.cli.relay;

import org.jspecify.annotations.NullMarked;
