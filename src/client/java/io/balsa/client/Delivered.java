package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.model.Entries;

/**
 * Committed entries for a subscriber. It gets each entry once, in order and without gaps.
 *
 * @param entries the next entries
 * @param commitIndex commit index of the server that sent them
 * @param generation of that server's log, which grows with each restore and each forced recovery; 0 before the first
 */
@InternalApi
public record Delivered(Entries entries, long commitIndex, long generation) {}
