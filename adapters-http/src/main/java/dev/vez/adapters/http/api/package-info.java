/** The JSON API: a POST endpoint per unary method of {@code fila.v1} and {@code vez.v1}. */
@NullMarked
package dev.vez.adapters.http.api;

import org.jspecify.annotations.NullMarked;
