package dev.vez.spring;

import java.util.Map;
import java.util.function.Supplier;

/**
 * A bean that adds context to published messages; see {@link
 * dev.vez.client.Instrumentation#withHeaders}.
 */
@FunctionalInterface
public interface VezHeaders extends Supplier<Map<String, String>> {}
