/**
 * The starter for Spring Boot 3.5 and 4. It creates a {@link dev.vez.client.VezClient} from {@link
 * dev.vez.spring.VezProperties}, declares queues, and runs the methods annotated with {@link
 * dev.vez.spring.VezListener}.
 */
@NullMarked
package dev.vez.spring;

import org.jspecify.annotations.NullMarked;
