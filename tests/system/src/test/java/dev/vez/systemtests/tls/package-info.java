/** Tests of key and certificate files with real brokers. */
@NullMarked
package dev.vez.systemtests.tls;

import org.jspecify.annotations.NullMarked;
