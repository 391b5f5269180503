/** From pending to leased: deficit round robin, consumer credit, and why messages wait. */
@NullMarked
package dev.vez.domain.queue.scheduling;

import org.jspecify.annotations.NullMarked;
