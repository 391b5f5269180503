/** Tests of the command line with real brokers. */
@NullMarked
package dev.vez.systemtests.cli;

import org.jspecify.annotations.NullMarked;
