/** {@code vez backup}: creates, lists, verifies, deletes and restores backups. */
@NullMarked
package dev.vez.cli.backup;

import org.jspecify.annotations.NullMarked;
