package io.balsa.typed;

import io.balsa.InternalApi;
import io.balsa.machine.CanonicalSnapshot;
import io.balsa.machine.DateUse;
import io.balsa.machine.Encoding;
import io.balsa.machine.Freezable;
import io.balsa.machine.KeptEffects;
import io.balsa.machine.Measurable;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.Sized;
import io.balsa.machine.Versioned;
import io.balsa.machine.Watchable;
import io.balsa.machine.codec.SnapshotOutput;
import io.balsa.model.DateStamp;
import io.balsa.model.EffectReport;
import io.balsa.model.OwnKeys;
import io.balsa.store.PairTree;
import io.balsa.store.SortedPairs;
import io.balsa.typed.effect.BoundHandlers;
import io.balsa.typed.effect.EffectState;
import io.balsa.typed.effect.EffectText;
import io.balsa.typed.effect.HeapEffects;
import io.balsa.typed.protocol.EffectRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A state machine whose state, commands and queries are records. Extend it, implement {@link #emptyState} and
 * {@link #handlers}, and start a node with it. Programs access it through a {@link TypedClient}.
 *
 * <p>The state is immutable, and contains everything that the state machine remembers. Snapshots can therefore be
 * written while commands are applied, and the members compare their replicas exactly. A snapshot does not preserve the
 * order of a map or set, so use a list where order matters.
 *
 * <p>A class is one version of a state machine. Once a cluster has run it, leave its records and handlers unchanged,
 * and write the next version as another class; see {@link NextVersion}. A request that the running version cannot read
 * is refused, and changes nothing.
 *
 * <p>The state is on the heap. For one that is larger than memory, extend {@link TypedDiskMachine}.
 *
 * @param <S> the type of the state: a record, or a sealed interface of records
 */
public abstract class TypedMachine<S>
        implements SessionMachine, Watchable, Versioned, Typed, Sized, Freezable, CanonicalSnapshot {
    private final StateReadBack readBack = new StateReadBack();

    /** The effects of all versions are those of the newest version's object. */
    private EffectState effects;

    private PairTree pairs = new PairTree();

    /** Counts the states that this version has had. */
    private long changes;

    /** Made at the first use, because the fields of a subclass are not set in this class's constructor. */
    private volatile Definition<S> definition;

    /** Null while an earlier version runs. */
    private volatile S state;

    private record Definition<S>(Handlers<S> handlers, Codec<S> states, S empty) {}

    private interface FrozenState {
        void write(OutputStream out) throws IOException;
    }

    protected TypedMachine() {}

    /** Returns the state of a new cluster. */
    protected abstract S emptyState();

    /** Returns the handlers of all commands and queries. Begin with {@link #newHandlers}. It is called once. */
    protected abstract Handlers<S> handlers();

    /** Returns the codecs that serialize the records: JSON by Jackson, unless this is overridden. */
    protected Codecs codecs() {
        return Codecs.jackson();
    }

    /** Returns an empty set of handlers for version 1. */
    protected final Handlers<S> newHandlers() {
        return new Handlers<>(codecs());
    }

    /**
     * Returns the state of this replica; any thread may call this. It may lack commands that were acknowledged; a
     * {@link Query} never does. While an earlier version runs, each call migrates the state of that version.
     */
    public final S state() {
        Optional<Handlers.Predecessor<?, S>> predecessor = defined().handlers().predecessor();
        S own = state;
        if (own != null) {
            return own;
        }
        S migrated = predecessor.orElseThrow().migrated();
        return Objects.requireNonNullElse(state, migrated); // the upgrade may have emptied the predecessor meanwhile
    }

    /** Returns the bytes of a command, as a client sends them. */
    @Override
    public final byte[] encode(Command<?> command) {
        return requests().formatOf(command).encode(command);
    }

    /** Returns the bytes of a query, as a client sends them. */
    @Override
    public final byte[] encode(Query<?> query) {
        return requests().formatOf(query).encode(query);
    }

    /**
     * Decodes a command of the log with the newest version that can read it; empty when none can. The log also contains
     * the commands that were refused.
     */
    @Override
    public final Optional<Command<?>> decode(byte[] command) {
        Handlers<S> handlers = defined().handlers();
        return requests()
                .decode(command)
                .or(() -> handlers.predecessor()
                        .flatMap(before -> before.machine().decode(command)));
    }

    @Override
    public final byte[] apply(Origin origin, byte[] command) {
        return effectState().apply(running().bound(this), origin, command);
    }

    @Override
    public final byte[] query(byte[] query) {
        return running().answer(query, pairs, effectState().ownKeys());
    }

    private byte[] answer(byte[] query, SortedPairs ofEffects, Optional<OwnKeys> own) {
        return tables().query(state, query, () -> ofEffects, own);
    }

    /** Returns the condition of {@link Handlers#readyWhen}. Do not override it: stashed commands and events need it. */
    @Override
    public BooleanSupplier readyFor(byte[] query) {
        Optional<EffectRequest> own = EffectRequest.decode(query);
        if (own.isPresent()) {
            return () -> effectState().isReady(own.get(), pairs);
        }
        IdentityHashMap<TypedMachine<?>, BooleanSupplier> ofVersions = new IdentityHashMap<>(1);
        return () -> ofVersions
                .computeIfAbsent(
                        running(),
                        version -> version.conditionOf(query, effectState().ownKeys()))
                .getAsBoolean();
    }

    /** The condition is tested only when the state is another one. */
    private BooleanSupplier conditionOf(byte[] query, Optional<OwnKeys> own) {
        Predicate<S> condition = tables().conditionOf(query, own);
        long[] failedAt = {-1};
        return () -> {
            boolean holds = failedAt[0] != changes && condition.test(state);
            failedAt[0] = holds ? -1 : changes;
            return holds;
        };
    }

    @Override
    public final long usedBytes() {
        return running().stateBytes() + effectState().bytes();
    }

    private long stateBytes() {
        return definition.handlers().size().usedBytes().applyAsLong(state);
    }

    private Optional<MeasuredState.Unsized<?>> unsized(TypedMachine<?> newest) {
        return definition.handlers().size().isGiven()
                ? Optional.empty()
                : Optional.of(new MeasuredState.Unsized<>(
                        state, definition.states(), requests(), (from, bytes) -> stateAfter(newest, from, bytes)));
    }

    @InternalApi
    @Override
    public final Optional<Measurable> measurable() {
        return Optional.of(new MeasuredState(() -> running().unsized(this)));
    }

    @Override
    public final boolean mayGrow(long session, byte[] command) {
        Handlers<?> handlers = running().definition.handlers();
        return handlers.requests()
                .decode(command, effectState().nameLookup())
                .filter(handlers.size().mayGrow())
                .isPresent();
    }

    @Override
    public final void snapshot(OutputStream out) throws IOException {
        HeapEffects.write(pairs, out);
        running().frozenState().write(out);
    }

    @Override
    public final Consumer<OutputStream> freeze() {
        SortedPairs frozenEffects = pairs.freeze();
        FrozenState frozen = running().frozenState();
        return SnapshotOutput.unchecked(out -> {
            HeapEffects.write(frozenEffects, out);
            frozen.write(out);
        });
    }

    private FrozenState frozenState() {
        S frozen = state;
        return out -> definition.states().write(frozen, out);
    }

    @Override
    public final void restore(int version, InputStream in) throws IOException {
        if (version < oldestVersion() || version > newestVersion()) {
            throw new IOException(getClass().getName() + " does not support version " + version);
        }
        HeapEffects restored = HeapEffects.read(in);
        restoreState(version, restored.state());
        pairs = restored.pairs();
        effectState().load(pairs);
    }

    private void restoreState(int version, InputStream in) throws IOException {
        if (version < newestVersion()) {
            previous().restoreState(version, in);
            state = null;
            return;
        }
        try {
            begin(definition.states().read(in));
        } catch (IOException e) {
            throw new IOException(
                    getClass().getName() + " cannot read this snapshot of version " + version
                            + ". If its state has changed, bring the old class back, and make the change a new version",
                    e);
        }
    }

    @Override
    public final int oldestVersion() {
        return defined().handlers().predecessor().isPresent() ? previous().oldestVersion() : newestVersion();
    }

    @Override
    public final int newestVersion() {
        return requests().version();
    }

    @InternalApi
    @Override
    public final SortedSet<String> schemas(int version) {
        if (version < newestVersion()) {
            return previous().schemas(version);
        }
        String ofState = "the state " + Schemas.of(TypeArguments.of(getClass(), TypedMachine.class));
        return Stream.concat(Stream.of(ofState), tables().schemas()).collect(Collectors.toCollection(TreeSet::new));
    }

    @InternalApi
    @Override
    public final Encoding encodingOfVersion(int version) {
        return version < newestVersion()
                ? previous().encodingOfVersion(version)
                : tables().encoding(Stream.of(definition.states()));
    }

    @InternalApi
    @Override
    public final OptionalInt versionThatRefused(byte[] reply) {
        return RequestTable.versionThatRefused(reply);
    }

    @InternalApi
    @Override
    public final Supplier<Optional<String>> captureReadBack() {
        S frozen = state;
        return runsEarlier() ? previous().captureReadBack() : () -> readBack.loss(definition.states(), frozen);
    }

    @InternalApi
    @Override
    public final boolean hasRoomToReadBack() {
        return !readBack.hasGivenUp()
                && (defined().handlers().predecessor().isEmpty() || previous().hasRoomToReadBack());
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
        effectState().stamp(running().bound(this), origin, stamp);
    }

    @InternalApi
    @Override
    public final Optional<EffectReport> reportOnEffects(Origin last) {
        return Optional.of(effectState().report(running().bound(this), last.time()));
    }

    @InternalApi
    @Override
    public final TypedInspection inspectForTestKit() {
        return new TypedInspection(this, this::tablesOf, effectState(), () -> EffectText.of(pairs));
    }

    private HandlerTables<?> tablesOf(int version) {
        return version < newestVersion() ? previous().tablesOf(version) : tables();
    }

    @Override
    public final void upgrade(int version) {
        EffectTable<?> before = running().tables().effects();
        upgradeState(version);
        EffectTable<?> now = running().tables().effects();
        effectState().migrateTimers(pairs, timer -> now.migrateTimer(before, timer), now::hasNewHandlerFor);
    }

    private void upgradeState(int version) {
        if (version < newestVersion()) {
            previous().upgradeState(version);
        } else {
            begin(state());
        }
    }

    /** Runs the own version from this state on, and frees the states of the earlier ones. */
    private void begin(S first) {
        state = Objects.requireNonNull(first, "state");
        changes++;
        definition.handlers().predecessor().ifPresent(before -> before.machine().clear());
    }

    private void clear() {
        begin(definition.empty());
    }

    @Override
    public final void sessionEnded(Origin origin) {
        if (effectState().isHolder(origin.session())) {
            effectState().sessionEnded(running().bound(this), origin);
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
        effectState().expire(running().bound(this), origin);
    }

    /** Returns the handlers of this object's version with its state, and with the effects of the newest version. */
    private BoundHandlers bound(TypedMachine<?> newest) {
        return new HandlerTables.Bound<>(tables(), getClass(), newest.effectState()) {
            @Override
            S state() {
                return state;
            }

            @Override
            void persist(S next) {
                state = next;
                changes++;
            }

            @Override
            public SortedPairs.Mutable pairs() {
                return newest.pairs;
            }
        };
    }

    /** Does {@link #bound} with a state that this object does not see. */
    private final class Trial extends HandlerTables.Bound<S> {
        private final TypedMachine<?> newest;
        private Optional<S> persisted = Optional.empty();

        Trial(TypedMachine<?> newest) {
            super(TypedMachine.this.tables(), TypedMachine.this.getClass(), newest.effectState());
            this.newest = newest;
        }

        @Override
        S state() {
            return persisted.orElse(state);
        }

        @Override
        void persist(S next) {
            persisted = Optional.of(next);
        }

        @Override
        public SortedPairs.Mutable pairs() {
            return newest.pairs;
        }
    }

    private EffectState effectState() {
        if (effects == null) { // created late, because it calls this object back
            effects = new EffectState(
                    command -> running().tables().watchesSenderOf(command),
                    (origin, command) -> effects.tryCommand(running().new Trial(this), origin, command));
        }
        return effects;
    }

    private Optional<S> stateAfter(TypedMachine<?> newest, Origin origin, byte[] command) {
        Trial trial = new Trial(newest);
        newest.effectState().tryCommand(trial, origin, command);
        return trial.persisted;
    }

    /** Returns the object that has the state and the handlers of the running version. */
    private TypedMachine<?> running() {
        return runsEarlier() ? previous().running() : this;
    }

    private boolean runsEarlier() {
        return defined().handlers().predecessor().isPresent() && state == null;
    }

    private TypedMachine<?> previous() {
        return definition.handlers().predecessor().orElseThrow().machine();
    }

    private RequestTable<S> requests() {
        return defined().handlers().requests();
    }

    private HandlerTables<S> tables() {
        return defined().handlers().tables();
    }

    /** Returns the {@link #handlers}, and those that this version inherits. */
    Handlers<S> allHandlers() {
        return handlers();
    }

    final Handlers<S> completeHandlers() {
        return defined().handlers();
    }

    private Definition<S> defined() {
        Definition<S> known = definition;
        return known != null ? known : define();
    }

    private synchronized Definition<S> define() {
        if (definition == null) {
            Handlers<S> handlers = allHandlers().completed();
            Codec<S> states = codecs().of(TypeArguments.of(getClass(), TypedMachine.class), Codecs.Use.STATE);
            EmptyStateCheck<S> check = new EmptyStateCheck<>(getClass(), states);
            S empty = check.restored(Objects.requireNonNull(emptyState(), "the empty state"));
            handlers.predecessor().ifPresent(before -> check.requireSameBeginning(empty, before.migrated()));
            state = handlers.predecessor().isPresent() ? null : empty;
            definition = new Definition<>(handlers, states, empty);
        }
        return definition;
    }
}
