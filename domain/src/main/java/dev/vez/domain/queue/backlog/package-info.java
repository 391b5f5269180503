/**
 * Pending messages: in the flow of their tenant ({@code Backlog}), or in a lane that feeds the flow
 * ({@code Lanes}).
 */
@NullMarked
package dev.vez.domain.queue.backlog;

import org.jspecify.annotations.NullMarked;
