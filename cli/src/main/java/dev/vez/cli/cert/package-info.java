/** {@code vez cert}: certificates for TLS. */
@NullMarked
package dev.vez.cli.cert;

import org.jspecify.annotations.NullMarked;
