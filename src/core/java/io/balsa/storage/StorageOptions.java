package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import java.util.function.LongSupplier;

/**
 * The settings with which a server opens its data folder.
 *
 * @param sync false only for measurements: appended entries are then not synced, and a power cut loses them
 * @param segmentBytes size of a segment file; a batch that is larger gets a segment of its own
 * @param reuseBytes how many bytes of dropped segments stay on disk to be reused
 * @param newStorageId supplies the unique id of a new folder; called only when the folder is empty
 */
@InternalApi
public record StorageOptions(
        String clusterId,
        String group,
        NodeId nodeId,
        boolean sync,
        int segmentBytes,
        long reuseBytes,
        LongSupplier newStorageId) {}
