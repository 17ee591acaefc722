package io.balsa.machine;

import io.balsa.InternalApi;

/**
 * Marks a machine that is known to write the same snapshot for the same state, so that a hash of its snapshot counts
 * like the digest of a {@link Digestible}.
 */
@InternalApi
public interface CanonicalSnapshot {}
