/**
 * The part of the state machine that holds the queue names, the runtime configuration, the API keys
 * and the cluster members.
 */
@NullMarked
package dev.vez.domain.catalogue;

import org.jspecify.annotations.NullMarked;
