package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.Allotment.Resource;

/** The part of its quotas that a node with shards has reserved for one group. */
@InternalApi
public record QuotaOffer(Room heap, Room disk) {
    /**
     * The offer for one quota, in bytes.
     *
     * @param used the size of the state on this node
     * @param demand by how much a leader expects the state to grow soon; 0 on other servers
     * @param offered the size that the node has reserved; 0 for no limit
     * @param ceiling the size that it could offer if no other group grew; 0 for no limit
     */
    public record Room(long used, long demand, long offered, long ceiling) {
        /** A change below this part of the remaining room alters no decision. */
        public static final int NEGLIGIBLE_PART = 16;

        private boolean isNewsAfter(Room before) {
            return offered != before.offered
                    || demand != before.demand
                    || (offered > 0 && Math.abs(used - before.used) > Math.max(0, offered - used) / NEGLIGIBLE_PART)
                    || Math.abs(ceiling - before.ceiling) > Math.max(0, ceiling - offered) / NEGLIGIBLE_PART;
        }

        /** Whether the node could not offer more than this size. */
        public boolean endsAt(long size) {
            return ceiling > 0 && ceiling <= size;
        }

        /** Returns this offer within the limits of another. Both must have limits. */
        public Room cappedAt(Room other) {
            return new Room(used, demand, Math.min(offered, other.offered), Math.min(ceiling, other.ceiling));
        }

        /** The offer of a node that never changes it. */
        public static Room fixed(long limit) {
            return new Room(0, 0, limit, limit);
        }
    }

    public Room of(Resource resource) {
        return resource.of(heap, disk);
    }

    /** Whether the other members must learn of the difference at once. */
    public boolean isNewsAfter(QuotaOffer before) {
        return heap.isNewsAfter(before.heap) || disk.isNewsAfter(before.disk);
    }
}
