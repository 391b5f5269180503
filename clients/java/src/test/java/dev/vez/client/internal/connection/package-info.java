/** Tests of the client against an in-process broker that the tests control. */
@NullMarked
package dev.vez.client.internal.connection;

import org.jspecify.annotations.NullMarked;
