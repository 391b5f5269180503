/**
 * Spans and metrics for OpenTelemetry, which is an optional dependency.
 *
 * <p>Not public API: any release can change it.
 */
@NullMarked
package dev.vez.client.internal.telemetry;

import org.jspecify.annotations.NullMarked;
