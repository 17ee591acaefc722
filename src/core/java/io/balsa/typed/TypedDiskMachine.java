package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.machine.DateUse;
import io.balsa.machine.DiskMachine;
import io.balsa.machine.Encoding;
import io.balsa.machine.KeptEffects;
import io.balsa.model.DateStamp;
import io.balsa.model.EffectReport;
import io.balsa.store.BufferedStore;
import io.balsa.store.KeyRange;
import io.balsa.store.ReadSet;
import io.balsa.store.SortedPairs;
import io.balsa.store.Space;
import io.balsa.store.Store;
import io.balsa.store.StoreCall;
import io.balsa.store.StoreView;
import io.balsa.typed.effect.BoundHandlers;
import io.balsa.typed.effect.EffectState;
import io.balsa.typed.effect.EffectText;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.StashReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A state machine of records whose state is in {@link Table tables} on disk, so that it may be larger than memory.
 * Extend it, create each {@link #table} in a final field, give the {@link #handlers}, and start a node with it.
 * Programs ask it through a {@link TypedClient}. The rules of {@link DiskMachine} apply: all that it remembers is in
 * the store.
 *
 * <p>A class is one version of a machine. Once a cluster has run it, leave its records, tables and handlers as they
 * are, and write the next version as another class; see {@link NextDiskVersion}. A request that the running version
 * cannot read is refused, and changes nothing.
 *
 * <p>A unit test needs no node and no RocksDB: it calls {@link #applyInTest(Command)} and {@link #queryInTest} of a new
 * object.
 */
public abstract class TypedDiskMachine extends DiskMachine implements Typed {
    /**
     * The keys of timers, stashed commands and events. No table has this name. Stores keep it, so it must not change.
     */
    private static final KeyRange OF_EFFECTS = KeyRange.withPrefix("\0balsa:\0".getBytes(StandardCharsets.US_ASCII));

    /** The effects of all versions are those of the newest version's object. */
    private EffectState effects;

    /** No longer changes once there is a definition. */
    private final Map<String, Table<?, ?>> tables = new TreeMap<>();

    /** Made at the first use, because the fields of a subclass are not set in this class's constructor. */
    private volatile DiskHandlers definition;

    protected TypedDiskMachine() {}

    /** Returns the handlers of all commands and queries. Begin with {@link #newHandlers}. It is called once. */
    protected abstract DiskHandlers handlers();

    /** Returns what turns requests, replies and values into bytes: JSON by Jackson, unless this is overridden. */
    protected Codecs codecs() {
        return Codecs.jackson();
    }

    /** Returns handlers of version 1 that know no request yet. */
    protected final DiskHandlers newHandlers() {
        return new DiskHandlers(new HandlerTables<>(codecs()), Optional.empty());
    }

    /**
     * Declares a table of this version. Call it for a final field. The next version declares the table again, and finds
     * its rows under the same name.
     *
     * @param name 1 to 63 letters, digits, points, hyphens and underscores. It is stored with each key
     * @param keys one of the types that {@link Table} lists
     * @param values a type that the {@link #codecs} know, usually a record or a sealed interface of records
     * @throws IllegalArgumentException when the name is taken or is no such name, or a type does not fit
     * @throws IllegalStateException when the machine is in use already
     */
    protected final synchronized <K, V> Table<K, V> table(String name, Class<K> keys, Class<V> values) {
        if (definition != null) {
            throw new IllegalStateException("the table " + name + " is declared too late: do that in a final field");
        }
        Codecs codecs = Objects.requireNonNull(codecs(), "codecs() has returned null: set its field before the tables");
        Table<K, V> table = new Table<>(name, keys, values, codecs);
        if (tables.putIfAbsent(name, table) != null) {
            throw new IllegalArgumentException(
                    getClass().getName() + " has two tables called \"" + name + "\": rename one");
        }
        return table;
    }

    /** Does {@link #applyInTest(Command, Origin)} at index 1 and log time 0, without a session. */
    public final <R> R applyInTest(Command<R> command) {
        return applyInTest(command, new Origin(1, 0, 0));
    }

    /**
     * Applies a command to a machine that no node runs, and returns the reply. Both pass through their bytes. A new
     * object runs its oldest version, until the test calls {@link #upgrade(int)}.
     *
     * @throws IllegalArgumentException when the running version refuses the command
     * @throws IllegalStateException when a node runs this machine
     */
    public final <R> R applyInTest(Command<R> command, Origin origin) {
        if (isHosted()) {
            throw new IllegalStateException("a node runs this machine: send the command with a TypedClient");
        }
        return ask(defined().requests().<R>formatOf(command), command, bytes -> apply(origin, bytes));
    }

    /**
     * Answers a query in a unit test, in an invariant of the simulator, or in {@code TestNode.inspect}. No other thread
     * may use the machine meanwhile, so a program that runs a node must ask through a {@link TypedClient}.
     *
     * @throws IllegalArgumentException when the running version refuses the query
     */
    public final <R> R queryInTest(Query<R> query) {
        return ask(defined().requests().<R>formatOf(query), query, this::query);
    }

    private static <R> R ask(RequestFormat<Object, R> format, Object request, UnaryOperator<byte[]> machine) {
        byte[] reply = machine.apply(format.encode(request));
        RequestFormat.refusedBy(reply).ifPresent(version -> {
            throw new IllegalArgumentException("version " + version + " of the machine cannot read " + request
                    + ": give it a handler and no null, or call upgrade if a later version knows it");
        });
        if (StashReply.in(reply).isPresent()) {
            throw new IllegalArgumentException(
                    request + " is stashed, and has no reply yet: test it with the MachineTestKit of balsa-testkit");
        }
        try {
            return format.decodeReply(reply);
        } catch (IOException e) {
            throw new IllegalArgumentException("the reply to " + request + " cannot be read back", e);
        }
    }

    /** Returns the bytes of a command, as a client sends them. */
    @Override
    public final byte[] encode(Command<?> command) {
        return defined().requests().formatOf(command).encode(command);
    }

    /** Returns the bytes of a query, as a client sends them. */
    @Override
    public final byte[] encode(Query<?> query) {
        return defined().requests().formatOf(query).encode(query);
    }

    /** Returns a command of the log as the newest version that can read it has it; empty when none can. */
    @Override
    public final Optional<Command<?>> decode(byte[] command) {
        return defined().requests().decode(command).or(() -> previous().flatMap(before -> before.decode(command)));
    }

    @Override
    protected final byte[] apply(Origin origin, byte[] command, Store store) {
        return effectState().apply(bound(store), origin, command);
    }

    @InternalApi
    @Override
    protected final boolean applyForQuota(Origin origin, byte[] command, Store store) {
        return effectState().tryCommand(bound(store), origin, command);
    }

    @Override
    protected final byte[] query(byte[] query, StoreView view) {
        StoreCall.hide(view, OF_EFFECTS);
        return tablesOf(view.version())
                .query(view, query, () -> effectsIn(view), effectState().ownKeys());
    }

    @Override
    protected final boolean isReady(byte[] query, StoreView view) {
        StoreCall.hide(view, OF_EFFECTS);
        return EffectRequest.decode(query)
                .map(own -> {
                    ReadSet.dependOnAll(view);
                    return effectState().isReady(own, effectsIn(view));
                })
                .orElseGet(() -> tablesOf(view.version())
                        .conditionOf(query, effectState().ownKeys())
                        .test(view));
    }

    /** A migration that has left a table out fails here, where it can be fixed, and not in some later command. */
    @Override
    protected final void upgrade(Store store) {
        BoundHandlers handlers = bound(store);
        TypedDiskMachine next = ofVersion(store.version());
        next.defined()
                .predecessor()
                .orElseThrow(() -> unsupported(store.version() - 1))
                .migration()
                .accept(store);
        next.tables.values().forEach(table -> table.requireReadable(store));
        EffectTable<?> before = tablesOf(store.version() - 1).effects();
        EffectTable<?> now = tablesOf(store.version()).effects();
        effectState().migrateTimers(handlers.pairs(), timer -> now.migrateTimer(before, timer), now::hasNewHandlerFor);
    }

    @InternalApi
    @Override
    protected final void onOwnStoreRestored(Store store) {
        effectState().load(effectsIn(store));
    }

    @Override
    public final void sessionEnded(Origin origin) {
        if (effectState().isHolder(origin.session())) {
            step(handlers -> effectState().sessionEnded(handlers, origin));
        }
    }

    @Override
    public final boolean isHolder(long session) {
        return effectState().isHolder(session);
    }

    @Override
    public final long nextExpiry() {
        return effectState().nextExpiry();
    }

    @Override
    public final void expire(Origin origin) {
        step(handlers -> effectState().expire(handlers, origin));
    }

    @InternalApi
    @Override
    public final Optional<KeptEffects> keptEffects() {
        return Optional.of(effectState());
    }

    @InternalApi
    @Override
    public final DateUse useOfDateStamps() {
        return DateUse.most(IntStream.rangeClosed(oldestVersion(), newestVersion())
                .mapToObj(version -> tablesOf(version).dateUse()));
    }

    @InternalApi
    @Override
    public final void applyDateStamp(Origin origin, DateStamp stamp) {
        step(handlers -> effectState().stamp(handlers, origin, stamp));
    }

    @InternalApi
    @Override
    public final Optional<EffectReport> reportOnEffects(Origin last) {
        return Optional.of(callWithOwnStore(store -> effectState().report(bound(store), last.time())));
    }

    @InternalApi
    @Override
    public final TypedInspection inspectForTestKit() {
        return new TypedInspection(
                this, this::tablesOf, effectState(), () -> callWithOwnStore(store -> EffectText.of(effectsIn(store))));
    }

    private void step(Consumer<BoundHandlers> step) {
        callWithOwnStore(store -> {
            step.accept(bound(store));
            return store;
        });
    }

    private static SortedPairs effectsIn(StoreView view) {
        return StoreCall.pairsOf(view).within(OF_EFFECTS.from());
    }

    /** Creates the effects late, because they call this object back. At the quota, the whole command is tried. */
    private EffectState effectState() {
        if (effects == null) {
            effects = new EffectState(
                    command ->
                            callWithOwnStore(store -> tablesOf(store.version()).watchesSenderOf(command)),
                    (_, _) -> false);
        }
        return effects;
    }

    /** Returns the handlers of the running version with a store, and hides the effects in that. */
    private BoundHandlers bound(Store store) {
        StoreCall.hide(store, OF_EFFECTS);
        return new HandlerTables.Bound<>(tablesOf(store.version()), getClass(), effectState()) {
            @Override
            StoreView state() {
                return store;
            }

            @Override
            void persist(StoreView next) {
                throw new IllegalStateException("DiskHandlers lets no effect have a state");
            }

            @Override
            public SortedPairs.Mutable pairs() {
                return StoreCall.changingPairsOf(store).within(OF_EFFECTS.from());
            }
        };
    }

    @Override
    public final int oldestVersion() {
        return previous().map(TypedDiskMachine::oldestVersion).orElseGet(this::newestVersion);
    }

    @Override
    public final int newestVersion() {
        return defined().requests().version();
    }

    @InternalApi
    @Override
    public final SortedSet<String> schemas(int version) {
        Stream<String> ofTables = ofVersion(version).tables.values().stream().map(Table::schema);
        return Stream.concat(ofTables, tablesOf(version).schemas()).collect(Collectors.toCollection(TreeSet::new));
    }

    @InternalApi
    @Override
    public final Encoding encodingOfVersion(int version) {
        return tablesOf(version)
                .encoding(ofVersion(version).tables.values().stream().map(Table::codec));
    }

    @InternalApi
    @Override
    public final OptionalInt versionThatRefused(byte[] reply) {
        return RequestTable.versionThatRefused(reply);
    }

    private HandlerTables<StoreView> tablesOf(int version) {
        return ofVersion(version).defined().tables();
    }

    /** Returns the object that has the handlers and tables of a version. Its own store stays empty. */
    private TypedDiskMachine ofVersion(int version) {
        return version == newestVersion()
                ? this
                : previous()
                        .filter(before -> version < newestVersion())
                        .orElseThrow(() -> unsupported(version))
                        .ofVersion(version);
    }

    private IllegalArgumentException unsupported(int version) {
        return new IllegalArgumentException(getClass().getName() + " does not support version " + version);
    }

    private Optional<TypedDiskMachine> previous() {
        return defined().predecessor().map(DiskHandlers.Predecessor::machine);
    }

    /** Returns the {@link #handlers}, and those that this version inherits. */
    DiskHandlers allHandlers() {
        return handlers();
    }

    /** @throws IllegalArgumentException when this version gives one of them other types */
    final void inheritTables(TypedDiskMachine previous) {
        previous.tables.forEach((name, old) -> {
            if (!tables.computeIfAbsent(name, absent -> old).schema().equals(old.schema())) {
                throw new IllegalArgumentException("the inherited handlers need " + old.schema()
                        + ": keep its types and add" + " another table, or extend TypedDiskMachine and use after");
            }
        });
    }

    final DiskHandlers defined() {
        DiskHandlers known = definition;
        return known != null ? known : define();
    }

    private synchronized DiskHandlers define() {
        if (definition == null) {
            DiskHandlers handlers = allHandlers().completed();
            handlers.predecessor().ifPresent(before -> requireSameBeginning(before, handlers.requests()));
            definition = handlers;
        }
        return definition;
    }

    /** A log that begins with this version must give one state, on nodes with and without the earlier versions. */
    private void requireSameBeginning(DiskHandlers.Predecessor before, RequestTable<StoreView> requests) {
        boolean written = StoreCall.write(new Space(BufferedStore.onHeap(), ""), requests.version(), 0, store -> {
            before.migration().accept(store);
            return store.withPrefix(new byte[0]).findAny().isPresent();
        });
        if (written) {
            throw new IllegalArgumentException("the migration of " + getClass().getName() + " writes into an empty"
                    + " store, which a cluster that begins with this version would lack: write only rows that come from"
                    + " old ones, and let the handlers assume a default for a missing row");
        }
    }
}
