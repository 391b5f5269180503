/**
 * Crash tests of a standalone broker: kills at any time. The tests run real processes with {@link
 * dev.vez.systemtests.harness}.
 */
@NullMarked
package dev.vez.systemtests.crash;

import org.jspecify.annotations.NullMarked;
