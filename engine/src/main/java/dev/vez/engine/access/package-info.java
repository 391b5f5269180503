/**
 * Authentication and authorization of clients.
 *
 * <p>The leader checks every call. The other nodes check callers too, so that unauthenticated
 * clients cannot relay data through them, but their copies of the API keys may be out of date.
 */
@NullMarked
package dev.vez.engine.access;

import org.jspecify.annotations.NullMarked;
