package io.balsa.storage;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;

/**
 * Whole batches of a log, with the place at which they stand in a segment.
 *
 * @param segment the index of the segment's first entry
 */
@InternalApi
public record SegmentBytes(long segment, int position, ByteBuffer bytes) {}
