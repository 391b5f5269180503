/**
 * Attacks on a running broker by a single tenant, message, script or client. A {@link
 * dev.vez.systemtests.harness.Bystander} checks that other clients are not affected.
 */
@NullMarked
package dev.vez.systemtests.isolation;

import org.jspecify.annotations.NullMarked;
