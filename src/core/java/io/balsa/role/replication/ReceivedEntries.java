package io.balsa.role.replication;

import io.balsa.InternalApi;
import io.balsa.model.CorruptEntryException;
import io.balsa.model.Entries;
import io.balsa.protocol.AppendEntries;
import io.balsa.role.state.Node;
import java.util.Optional;

/** Reads the entries of an AppendEntries request on a follower. */
@InternalApi
public final class ReceivedEntries {
    private ReceivedEntries() {}

    /** Returns the entries; empty, with a warning, if they are damaged or do not follow the previous entry. */
    public static Optional<Entries> of(AppendEntries.Request request, Node node) {
        try {
            Entries entries = request.entries();
            boolean follows = entries.isEmpty()
                    || entries.first().index() == request.previous().index() + 1;
            if (follows) {
                return Optional.of(entries);
            }
            node.logger()
                    .warn(
                            "{} ignores entries {} from {}, because they do not follow {}",
                            node.id(),
                            entries,
                            request.from(),
                            request.previous());
        } catch (CorruptEntryException e) {
            node.logger()
                    .warn("{}: entries from {} were damaged in transit: {}", node.id(), request.from(), e.getMessage());
        }
        return Optional.empty();
    }
}
