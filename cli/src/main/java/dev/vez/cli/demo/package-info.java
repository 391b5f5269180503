/**
 * The demos. {@code vez demo} sends the same load, of one noisy and nine quiet tenants, to two
 * queues of a real broker. One queue is fair between tenants, the other delivers in order of
 * arrival. All numbers shown are measured.
 */
@NullMarked
package dev.vez.cli.demo;

import org.jspecify.annotations.NullMarked;
