/**
 * Architecture rules, checked on the compiled classes: dependencies between modules, and a
 * deterministic domain.
 */
@NullMarked
package dev.vez.systemtests.architecture;

import org.jspecify.annotations.NullMarked;
