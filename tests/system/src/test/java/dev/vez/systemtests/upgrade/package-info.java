/** Runs this build together with the baseline: in one cluster, and on each other's data. */
@NullMarked
package dev.vez.systemtests.upgrade;

import org.jspecify.annotations.NullMarked;
