package io.balsa.machine;

import io.balsa.InternalApi;

/**
 * Marks a state machine of Balsa itself, whose newest version belongs to the newest format level. A cluster that can
 * still be rolled back does not upgrade it, and a new cluster at that level runs it from the first entry on.
 */
@InternalApi
public interface VersionedByLevel {}
