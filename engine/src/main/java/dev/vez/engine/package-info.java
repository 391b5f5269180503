/**
 * The application core. {@link dev.vez.engine.node.Node} assembles it, with one {@link
 * dev.vez.engine.GroupServices} for each Raft group. In each, one thread, the group thread,
 * proposes requests and applies committed entries. Answers and deliveries are sent when the entries
 * are durable.
 */
@NullMarked
package dev.vez.engine;

import org.jspecify.annotations.NullMarked;
