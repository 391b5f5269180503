package dev.vez.ports.storage;

import dev.vez.domain.record.Mutation;
import java.util.List;

/**
 * Everything that one entry writes to the store.
 *
 * @param position position of the entry
 * @param mutations in order
 */
public record StoreWrite(AppliedPosition position, List<Mutation> mutations) {}
