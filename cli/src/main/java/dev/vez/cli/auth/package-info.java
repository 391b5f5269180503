/** {@code vez auth}: API keys and their permissions. */
@NullMarked
package dev.vez.cli.auth;

import org.jspecify.annotations.NullMarked;
