/**
 * Helpers that the client's packages share. The broker also uses {@link
 * dev.vez.client.internal.PrivateKeyFile}.
 *
 * <p>This package and those below it work with the protocol's types, and never use {@code
 * dev.vez.client}. The public classes delegate to them, and translate their results and exceptions.
 *
 * <p>Not public API: any release can change it.
 */
@NullMarked
package dev.vez.client.internal;

import org.jspecify.annotations.NullMarked;
