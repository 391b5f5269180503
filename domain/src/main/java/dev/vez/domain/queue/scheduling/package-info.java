/** Taking turns: deficit round robin between tenants, and the credit of consumers. */
@NullMarked
package dev.vez.domain.queue.scheduling;

import org.jspecify.annotations.NullMarked;
