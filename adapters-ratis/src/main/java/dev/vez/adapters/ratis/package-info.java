/**
 * Implements the consensus port with Apache Ratis: a Ratis server with one division. Requests
 * between nodes use Vez's transport, not the Ratis transport. Workarounds for Ratis stay inside
 * this module; {@code docs/internals/consensus.md} lists the classes that use its internals, and
 * describes how to upgrade it.
 */
@NullMarked
package dev.vez.adapters.ratis;

import org.jspecify.annotations.NullMarked;
