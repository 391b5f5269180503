/** The same scenarios for the clients of all languages, see {@code clients/conformance}. */
@NullMarked
package dev.vez.systemtests.clients;

import org.jspecify.annotations.NullMarked;
