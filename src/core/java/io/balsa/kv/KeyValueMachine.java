package io.balsa.kv;

import io.balsa.InternalApi;
import io.balsa.kv.KvReply.Status;
import io.balsa.machine.CanonicalSnapshot;
import io.balsa.machine.Freezable;
import io.balsa.machine.Holdings;
import io.balsa.machine.HostAware;
import io.balsa.machine.KnowsDeletions;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.Sized;
import io.balsa.machine.StateMachine;
import io.balsa.machine.Stored;
import io.balsa.machine.Watchable;
import io.balsa.machine.codec.SnapshotOutput;
import io.balsa.machine.codec.StateHash;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.Holding;
import io.balsa.model.OwnKeys;
import io.balsa.store.FrozenStore;
import io.balsa.store.Space;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The default state machine: a key-value store. Keys and values are byte arrays, and keys are sorted as unsigned bytes.
 * A value may expire, and clients may wait for the changes of a key.
 *
 * <p>It applies {@link KvCommand}s, answers {@link KvQuery}s, and replies to both with a {@link KvReply}. Invalid bytes
 * get a reply too, and the same one on every server. {@code raft.max-command-size} limits the size of values.
 *
 * <p>A node keeps the pairs on the heap, or on disk if {@code raft.store.key-values} says so. Clients and the other
 * members see no difference.
 */
public final class KeyValueMachine
        implements StateMachine,
                SessionMachine,
                Watchable,
                Freezable,
                CanonicalSnapshot,
                HostAware,
                Sized,
                Holdings,
                KnowsDeletions,
                Stored {
    private static final byte[] FOREIGN_TAG = KvReply.ofForeignTag().encode();

    private KvPlacement placement = new KvPlacement.OnHeap(Optional.empty());
    private KvState state = placement.begin();
    private Rules rules = Rules.OF_FIRST;
    private Optional<OwnKeys> ownKeys = Optional.empty();
    private long generation;
    private long newestIndex = HostAware.UNKNOWN;
    private long queryTime;
    private long changeBytes = Long.MAX_VALUE;

    /** Returns the number of keys, up to {@link Integer#MAX_VALUE}. */
    public int size() {
        return (int) Math.min(Integer.MAX_VALUE, state.sizes().count());
    }

    @Override
    public void formatLevel(int level, long index) {
        Rules next = new Rules(level);
        if (!rules.hasExpiries() && next.hasExpiries()) {
            state.keepChangesAfter(index);
        }
        rules = next;
    }

    /** Forgets the changes before the generation, so that a watcher with an index from before it gets a gap. */
    @Override
    public void generation(long generation, long index) {
        this.generation = generation;
        state.keepChangesAfter(index);
    }

    @InternalApi
    @Override
    public void ownKeys(Optional<OwnKeys> keys) {
        ownKeys = keys;
    }

    @Override
    public void newestIndex(long index) {
        newestIndex = index;
    }

    @InternalApi
    @Override
    public void queryTime(long logTime) {
        queryTime = logTime;
    }

    /** Applies a command without a session at log time 0. For programs that use a state machine without a log. */
    @Override
    public byte[] apply(long index, byte[] bytes) {
        return apply(new Origin(index, 0, 0), bytes);
    }

    @Override
    public byte[] apply(Origin origin, byte[] bytes) {
        try {
            byte[] reply = new KvCommands(state, rules, ownKeys).apply(origin, KvCommand.decode(bytes), bytes);
            state.changes().trim(changeBytes);
            return reply;
        } catch (MalformedException e) {
            return KvReply.bytes(Status.MALFORMED);
        }
    }

    @InternalApi
    @Override
    public boolean isRefusal(byte[] reply) {
        return Arrays.equals(reply, KvReply.bytes(Status.MALFORMED))
                || Arrays.equals(reply, KvReply.bytes(Status.TOO_LARGE))
                || Arrays.equals(reply, FOREIGN_TAG);
    }

    @InternalApi
    @Override
    public boolean hasDeletedAt(long index) {
        return state.lastDeletion() == index;
    }

    @Override
    public long usedBytes() {
        return state.usedBytes();
    }

    @Override
    public boolean mayGrow(long session, byte[] command) {
        try {
            return KvGrowth.mayGrow(state, known(command));
        } catch (MalformedException e) {
            return false;
        }
    }

    @InternalApi
    @Override
    public void limitCache(long bytes) {
        changeBytes = bytes;
    }

    @InternalApi
    @Override
    public void forgetChanges(long index) {
        state.changes().forgetUpTo(index);
    }

    @InternalApi
    @Override
    public Set<Long> holders() {
        return state.expiries().sessions();
    }

    @InternalApi
    @Override
    public boolean mayHold(long session, byte[] command) {
        try {
            return KvGrowth.mayHold(known(command));
        } catch (MalformedException e) {
            return false;
        }
    }

    @InternalApi
    @Override
    public Stream<Holding> heldBy(long session) {
        return state.expiries().keysOf(session).map(key -> new Holding(Holding.Kind.KEY, key, 0, new byte[0]));
    }

    @InternalApi
    @Override
    public long countHeldBy(long session) {
        return state.expiries().totals().sessions().getOrDefault(session, 0L);
    }

    @Override
    public void sessionEnded(Origin origin) {
        state.endSession(origin.index(), origin.session());
        state.changes().trim(changeBytes);
    }

    @Override
    public boolean isHolder(long session) {
        return state.expiries().hasSession(session);
    }

    @Override
    public long nextExpiry() {
        return state.expiries().next();
    }

    @Override
    public void expire(Origin origin) {
        state.expire(origin.index(), origin.time());
        state.changes().trim(changeBytes);
    }

    @Override
    public byte[] query(byte[] bytes) {
        try {
            KvQuery query = withinLog(KvQuery.decode(bytes));
            return isKnown(query)
                    ? new KvQueries(state.tables(), state.changes(), queryTime).answer(query)
                    : KvReply.bytes(Status.MALFORMED);
        } catch (MalformedException e) {
            return KvReply.bytes(Status.MALFORMED);
        }
    }

    @Override
    public BooleanSupplier readyFor(byte[] bytes) {
        try {
            return readyFor(withinLog(KvQuery.decode(bytes)));
        } catch (MalformedException e) {
            return () -> true;
        }
    }

    @Override
    public Consumer<OutputStream> freeze() {
        try {
            return SnapshotOutput.unchecked(placement.freeze(state, rules));
        } catch (IOException e) {
            throw new UncheckedIOException("writing to an array cannot fail", e);
        }
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        placement.write(state, rules, out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        state = placement.restore(in, state.changes().last());
    }

    @InternalApi
    @Override
    public void attach(Host host) {
        if (host.wantsDisk()) {
            placement = new KvPlacement.OnDisk(host);
            state = placement.begin();
        } else if (placement instanceof KvPlacement.OnHeap heap) {
            placement = heap.at(host);
        }
    }

    @InternalApi
    @Override
    public boolean isMovable() {
        return true;
    }

    @InternalApi
    @Override
    public long storedBytes() {
        return state.storedBytes();
    }

    @InternalApi
    @Override
    public boolean mayGrow(Origin origin, byte[] command) {
        return mayGrow(origin.session(), command);
    }

    @InternalApi
    @Override
    public Optional<Function<FrozenStore, byte[]>> queryInBackground(byte[] bytes) {
        try {
            if (placement instanceof KvPlacement.OnDisk disk) {
                Space space = disk.host().space();
                ChangeLog changes = state.changes();
                long now = queryTime;
                return Optional.of(KvQuery.decode(bytes))
                        .filter(KvQueries::readsOnlyTables)
                        .map(query -> all -> new KvQueries(KvTables.inView(space.in(all)), changes, now).answer(query));
            }
            return Optional.empty();
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    @InternalApi
    @Override
    public ContentHash contentHash() {
        ContentHash tables = placement.tableHash();
        long lastChange = state.changes().last();
        return pace -> tables.compute(pace) + lastChange;
    }

    /**
     * Returns a hash of the content. Machines with the same content have the same hash; those with different content
     * almost never do.
     */
    public long stateHash() {
        StateHash hash = new StateHash();
        try {
            KvSnapshot.ofPairs(state, placement.tables(), rules).write(hash);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to a hash cannot fail", e);
        }
        return hash.value();
    }

    /**
     * Turns a query for the changes after an index that the cluster has not reached, or that belongs to another
     * generation, into one for the present pairs. A generation in the result is the present one.
     */
    private KvQuery withinLog(KvQuery query) {
        if (query instanceof KvQuery.ChangesWithExpiry expiring) {
            return new KvQuery.ChangesWithExpiry(withinGeneration(expiring.changes()), expiring.maxBytes());
        } else if (query instanceof KvQuery.ChangesInGeneration asked) {
            return withinGeneration(asked);
        }
        return query instanceof KvQuery.Changes changes && changes.after() > newestIndex ? changes.present() : query;
    }

    private KvQuery.ChangesInGeneration withinGeneration(KvQuery.ChangesInGeneration asked) {
        boolean known = asked.fits(generation) && asked.changes().after() <= newestIndex;
        return new KvQuery.ChangesInGeneration(
                known ? asked.changes() : asked.changes().present(), generation);
    }

    private BooleanSupplier readyFor(KvQuery query) {
        if (query instanceof KvQuery.ChangesInGeneration asked) {
            return readyFor(asked.changes());
        }
        return query instanceof KvQuery.Changes changes && changes.fault() == Status.OK
                ? () -> state.changes().isReady(changes)
                : () -> true;
    }

    /** No quota refuses a command that the rules do not know, because it gets another reply. */
    private KvCommand known(byte[] bytes) throws MalformedException {
        KvCommand command = KvCommand.decode(bytes);
        if (!KvCommand.Kind.isKnown(command, rules)) {
            throw new MalformedException("a command of a later format level");
        }
        return command;
    }

    private boolean isKnown(KvQuery query) {
        return rules.listsChangesWithExpiry() || !(query instanceof KvQuery.ChangesWithExpiry);
    }
}
