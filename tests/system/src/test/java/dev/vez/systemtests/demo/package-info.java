/** Tests of the demos. */
@NullMarked
package dev.vez.systemtests.demo;

import org.jspecify.annotations.NullMarked;
