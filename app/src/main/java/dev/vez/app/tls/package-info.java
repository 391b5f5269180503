/** Reads, reloads and creates certificates and private keys. */
@NullMarked
package dev.vez.app.tls;

import org.jspecify.annotations.NullMarked;
