package io.balsa.kv;

import io.balsa.machine.Stored;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.storage.SnapshotPart;
import io.balsa.store.FrozenStore;
import io.balsa.store.PairTree;
import io.balsa.store.SortedPairs;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Where one server has the tables of the key-value machine. Either placement restores the snapshots of both. So a
 * server moves at its start, from a snapshot that stays as it is, and a crash at any point loses nothing.
 */
interface KvPlacement {

    /** Returns a new, empty state in tables that are empty. */
    KvState begin();

    /** Returns the state of a snapshot; see {@link KvSnapshot#read}. */
    KvState restore(InputStream in, long lastChange) throws IOException;

    /** Captures the state, and returns what writes its snapshot on any thread. */
    SnapshotPart freeze(KvState state, Rules rules) throws IOException;

    /** Returns the tables, which must be read before the state changes. */
    KvTables<? extends SortedPairs> tables();

    /** Writes the snapshot now. */
    default void write(KvState state, Rules rules, OutputStream out) throws IOException {
        KvSnapshot.ofPairs(state, tables(), rules).write(out);
    }

    /** Captures the state, and returns what computes the hash that a {@link Space} with its tables has. */
    Stored.ContentHash tableHash();

    /** The tables are trees. */
    final class OnHeap implements KvPlacement {
        private final Optional<Stored.Host> host;
        private KvTables<PairTree> trees = KvTables.onHeap();

        OnHeap(Optional<Stored.Host> host) {
            this.host = host;
        }

        /** Returns this placement with the same trees in a server. */
        OnHeap at(Stored.Host server) {
            OnHeap hosted = new OnHeap(Optional.of(server));
            hosted.trees = trees;
            return hosted;
        }

        @Override
        public KvState begin() {
            return new KvState(trees);
        }

        @Override
        public KvState restore(InputStream in, long lastChange) throws IOException {
            KvTables<PairTree> next = KvTables.onHeap();
            KvState state = KvSnapshot.read(in, lastChange, new KvSnapshot.Builder() {
                @Override
                public KvState empty() {
                    return new KvState(next);
                }

                @Override
                public KvState of(KvSnapshot.Summary summary) throws IOException {
                    return copyFromDisk(summary, next);
                }
            });
            trees = next;
            return state;
        }

        private KvState copyFromDisk(KvSnapshot.Summary summary, KvTables<PairTree> next) throws IOException {
            Stored.Host server = host.orElseThrow(() -> new IOException("the pairs are in the files of a store"));
            if (summary.heapBytes() > server.heapLimit()) {
                throw Stored.tooLargeForHeap(summary.heapBytes(), server.heapLimit());
            }
            KvTables.in(server.space()).copyTo(next);
            server.vacate();
            server.moved();
            return new KvState(next, summary.sizes(), summary.expiries(), summary.lastChange());
        }

        @Override
        public SnapshotPart freeze(KvState state, Rules rules) {
            return KvSnapshot.ofPairs(state, KvTables.freeze(trees), rules);
        }

        @Override
        public KvTables<PairTree> tables() {
            return trees;
        }

        @Override
        public Stored.ContentHash tableHash() {
            return KvTables.freeze(trees)::hash;
        }
    }

    /** The tables are in the store. */
    record OnDisk(Stored.Host host) implements KvPlacement, KvSnapshot.Builder {

        @Override
        public KvState begin() {
            return new KvState(KvTables.in(host.space()));
        }

        @Override
        public KvState restore(InputStream in, long lastChange) throws IOException {
            return KvSnapshot.read(in, lastChange, this);
        }

        @Override
        public KvState empty() {
            host.space().clear();
            if (host.snapshotHasFiles()) {
                host.moved();
            }
            return begin();
        }

        @Override
        public KvState of(KvSnapshot.Summary summary) {
            host.space().assume(summary.space());
            return new KvState(KvTables.in(host.space()), summary.sizes(), summary.expiries(), summary.lastChange());
        }

        @Override
        public SnapshotPart freeze(KvState state, Rules rules) throws IOException {
            if (host.snapshotHasFiles()) {
                return KvSnapshot.ofSummary(state, host.space());
            }
            FrozenStore frozen = host.space().freeze();
            SnapshotPart pairs =
                    KvSnapshot.ofPairs(state, KvTables.inView(host.space().in(frozen)), rules);
            return out -> {
                try (frozen) {
                    pairs.write(out);
                }
            };
        }

        @Override
        public KvTables<SortedPairs.Mutable> tables() {
            return KvTables.in(host.space());
        }

        @Override
        public void write(KvState state, Rules rules, OutputStream out) throws IOException {
            if (host.snapshotHasFiles()) {
                KvSnapshot.ofSummary(state, host.space()).write(out);
            } else {
                KvPlacement.super.write(state, rules, out);
            }
        }

        @Override
        public Stored.ContentHash tableHash() {
            long hash = host.space().summary().hash();
            return pace -> hash;
        }
    }
}
