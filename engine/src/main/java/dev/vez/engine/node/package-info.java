/**
 * What exists once in a process. {@link dev.vez.engine.node.Node} has services for the Raft group
 * {@code default}, and for each named group that the directory places on it (multi-Raft). No
 * command changes two logs: nodes follow the directory ({@code ReplicaHost}), leaders follow it
 * with their fences ({@code NamedGroupSupervisor}), and reports tell all nodes the result ({@code
 * NamedGroups}).
 */
@NullMarked
package dev.vez.engine.node;

import org.jspecify.annotations.NullMarked;
