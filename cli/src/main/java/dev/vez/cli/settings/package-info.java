/**
 * Commands for the settings of queues, tenants and shared limits. Their options, help and
 * validation derive from the table {@code Setting}, so a new setting needs no code here.
 */
@NullMarked
package dev.vez.cli.settings;

import org.jspecify.annotations.NullMarked;
