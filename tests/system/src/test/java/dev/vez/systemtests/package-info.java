/** Tests of the product as a whole: real brokers, the packaged program, and the architecture. */
@NullMarked
package dev.vez.systemtests;

import org.jspecify.annotations.NullMarked;
