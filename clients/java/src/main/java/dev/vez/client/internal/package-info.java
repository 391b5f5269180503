/** Code that the client shares with the broker. Not public API: any release can change it. */
@NullMarked
package dev.vez.client.internal;

import org.jspecify.annotations.NullMarked;
