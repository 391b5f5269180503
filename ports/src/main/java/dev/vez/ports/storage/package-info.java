/** Outbound port to the store that keeps the state across restarts, and to the free disk space. */
@NullMarked
package dev.vez.ports.storage;

import org.jspecify.annotations.NullMarked;
