/** Tests of the HTTP server with real brokers and clients. */
@NullMarked
package dev.vez.systemtests.http;

import org.jspecify.annotations.NullMarked;
