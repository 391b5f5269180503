/** Tests of the metrics and traces of real brokers. */
@NullMarked
package dev.vez.systemtests.telemetry;

import org.jspecify.annotations.NullMarked;
