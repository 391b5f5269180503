/** The start and the end of leases, and the worker time that they cost their tenants. */
@NullMarked
package dev.vez.domain.queue.lease;

import org.jspecify.annotations.NullMarked;
