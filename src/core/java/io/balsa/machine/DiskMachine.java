package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.store.BufferedStore;
import io.balsa.store.FrozenStore;
import io.balsa.store.KeyedCondition;
import io.balsa.store.ReadSet;
import io.balsa.store.Space;
import io.balsa.store.Store;
import io.balsa.store.StoreCall;
import io.balsa.store.StoreView;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A state machine whose state is sorted keys and values on disk, so that it may be larger than memory. Extend it, and
 * write {@link #apply(Origin, byte[], Store)} and {@link #query(byte[], StoreView)}. The node takes the snapshots,
 * counts the state towards {@code raft.store.quota}, and compares the replicas. Every node needs the artifact {@code
 * balsa-rocksdb}. For records instead of bytes, extend {@code io.balsa.typed.TypedDiskMachine}.
 *
 * <p>All that the machine remembers must be in the store, and in no field: queries run on other threads, a restart
 * begins with a new object, and at the quota a command is first tried and taken back. The rules of {@link StateMachine}
 * for determinism, exceptions and the size of answers apply.
 *
 * <p>An object that no node runs has its keys on the heap, so a unit test can call {@link #apply(long, byte[])} and
 * {@link #query(byte[])} directly. So give a node the machine itself, and no wrapper around it. While a node runs the
 * machine, a program must call none of its methods.
 */
public abstract class DiskMachine implements SessionMachine, Watchable, Versioned, Freezable, Stored {
    private Optional<Host> host = Optional.empty();
    private Space space = new Space(BufferedStore.onHeap(), "");

    /**
     * The version that runs. It is 0 until a version is set, and then stands for the oldest one, because a constructor
     * cannot ask its subclass for that.
     */
    private int running;

    protected DiskMachine() {}

    /**
     * Applies one committed command, as {@link StateMachine#apply} does. Other commands wait meanwhile.
     *
     * @return the reply for the client, never null
     */
    protected abstract byte[] apply(Origin origin, byte[] command, Store store);

    /**
     * Answers a query from the state after one entry of the log. It runs on one of {@code raft.store.readers} threads,
     * while commands go on. If it throws, or reads for longer than {@code raft.store.max-query-time}, only this query
     * is refused. The view throws when the client has given up, and when the query must make room for others; it then
     * runs again later.
     *
     * @return the answer, never null
     */
    protected abstract byte[] query(byte[] query, StoreView view);

    /**
     * Returns whether a query that waits for a change has its answer; see {@link Watchable}. Commands wait meanwhile,
     * and it is called again after a write to what it has read, so read a key or two. They also wait while a query is
     * answered that has had to wait. By default no query waits.
     */
    protected boolean isReady(byte[] query, StoreView view) {
        return true;
    }

    /**
     * Migrates the keys to the next version; see {@link Versioned}. It may rewrite more than fits into memory, but all
     * commands of the cluster wait until it returns. By default it changes nothing.
     *
     * @param store its {@link Store#version} is the new one
     */
    protected void upgrade(Store store) {}

    /** Returns 1, unless this is overridden. */
    @Override
    public int oldestVersion() {
        return 1;
    }

    /** Returns the {@link #oldestVersion}, unless this is overridden. */
    @Override
    public int newestVersion() {
        return oldestVersion();
    }

    /** Returns whether a node or the simulator runs this machine. */
    @InternalApi
    protected final boolean isHosted() {
        return host.isPresent();
    }

    private int version() {
        return running == 0 ? oldestVersion() : running;
    }

    private long currentGeneration() {
        return host.isPresent() ? host.get().generation() : 0;
    }

    @Override
    public final byte[] apply(Origin origin, byte[] command) {
        return checked(StoreCall.write(space, version(), currentGeneration(), store -> apply(origin, command, store)));
    }

    @Override
    public final byte[] query(byte[] query) {
        return checked(StoreCall.read(space, version(), currentGeneration(), view -> query(query, view)));
    }

    /**
     * Returns the result, unless the store has failed during the call. The machine may have caught the store's
     * exception, and its result would then be wrong.
     */
    private <T> T checked(T result) {
        space.store().requireComplete();
        return result;
    }

    @Override
    public final BooleanSupplier readyFor(byte[] query) {
        return new KeyedCondition() {
            private ReadSet reads;

            @Override
            public boolean getAsBoolean() {
                reads = new ReadSet(space);
                return StoreCall.read(reads, version(), currentGeneration(), view -> isReady(query, view));
            }

            @Override
            public Runnable onChange(Runnable action) {
                return reads.onWrite(action);
            }
        };
    }

    @Override
    public final void upgrade(int version) {
        checked(StoreCall.write(space, version, currentGeneration(), store -> {
            upgrade(store);
            return version;
        }));
        running = version;
        space.wakeQueries();
    }

    @Override
    public final void snapshot(OutputStream out) throws IOException {
        if (isSummed()) {
            SpaceSnapshot.writeSummary(space.summary(), out);
        } else {
            SpaceSnapshot.writePairs(space, out);
        }
    }

    @Override
    public final Consumer<OutputStream> freeze() {
        return isSummed() ? SpaceSnapshot.freezeSummary(space) : SpaceSnapshot.freezePairs(space);
    }

    private boolean isSummed() {
        return host.isPresent() && host.get().snapshotHasFiles();
    }

    @Override
    public final void restore(int version, InputStream in) throws IOException {
        if (version < oldestVersion() || version > newestVersion()) {
            throw new IOException(getClass().getName() + " does not support version " + version);
        }
        SpaceSnapshot.read(in, space, host.isPresent());
        running = version;
        space.wakeQueries();
        callWithOwnStore(store -> {
            onOwnStoreRestored(store);
            return store;
        });
    }

    /** Does nothing. Do not override this method or the next three: they cannot reach the store. */
    @Override
    public void sessionEnded(Origin origin) {}

    @Override
    public boolean isHolder(long session) {
        return false;
    }

    @Override
    public long nextExpiry() {
        return NEVER;
    }

    @Override
    public void expire(Origin origin) {}

    /** Runs code of a typed machine that is no command, such as the handler of a timer. */
    @InternalApi
    protected final <T> T callWithOwnStore(Function<Store, T> code) {
        return checked(StoreCall.write(space, version(), currentGeneration(), code));
    }

    /** Tells a typed machine that a snapshot has replaced its keys. */
    @InternalApi
    protected void onOwnStoreRestored(Store store) {}

    /**
     * Applies a command that is taken back afterwards, to see whether it makes the store grow.
     *
     * @return whether it must be refused at the quota even if the store does not
     */
    @InternalApi
    protected boolean applyForQuota(Origin origin, byte[] command, Store store) {
        apply(origin, command, store);
        return false;
    }

    @InternalApi
    @Override
    public final void attach(Host server) {
        host = Optional.of(server);
        space = server.space();
    }

    @InternalApi
    @Override
    public final boolean isMovable() {
        return false;
    }

    @InternalApi
    @Override
    public final long storedBytes() {
        return space.summary().bytes();
    }

    @InternalApi
    @Override
    public final boolean mayGrow(Origin origin, byte[] command) {
        return checked(GrowthTrial.grows(
                space,
                pairs -> StoreCall.write(
                        pairs, version(), currentGeneration(), store -> applyForQuota(origin, command, store))));
    }

    @InternalApi
    @Override
    public final Optional<Function<FrozenStore, byte[]>> queryInBackground(byte[] query) {
        int version = version();
        long generation = currentGeneration();
        Space own = space;
        return Optional.of(all -> StoreCall.read(own.in(all), version, generation, view -> query(query, view)));
    }

    @InternalApi
    @Override
    public final ContentHash contentHash() {
        long hash = space.summary().hash();
        return pace -> hash;
    }
}
