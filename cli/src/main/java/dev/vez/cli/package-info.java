/**
 * The command line, with one class per command. Commands print results to standard output, and one
 * line per error to standard error. Exit codes: 0 success, 1 failure, 2 invalid command line.
 */
@NullMarked
package dev.vez.cli;

import org.jspecify.annotations.NullMarked;
