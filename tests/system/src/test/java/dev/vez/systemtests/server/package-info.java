/** End-to-end tests with a real server, its own data folder and a free loopback port. */
@NullMarked
package dev.vez.systemtests.server;

import org.jspecify.annotations.NullMarked;
