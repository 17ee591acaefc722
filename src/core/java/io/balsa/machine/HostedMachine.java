package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;

/**
 * A state machine with its abilities. This is the only class that asks which interfaces a machine implements, and it
 * asks once, when the machine is registered. Compare instances by identity: {@code equals} would call the user's code.
 *
 * @param code the object that the program has given
 * @param group the machines within it, if it is a {@link NamedMachines}
 * @param aware does nothing for a machine that needs no such calls
 * @param hasExactDigest whether equal states are known to have equal digests
 */
@InternalApi
public record HostedMachine(
        StateMachine code,
        Optional<SessionMachine> timed,
        Optional<Watchable> watchable,
        Optional<Versioned> versioned,
        Optional<SchemaMachine> withSchemas,
        Optional<Freezable> freezable,
        Optional<Digestible> digestible,
        Optional<Sized> sized,
        Optional<Holdings> holdings,
        Optional<KeptEffects> effects,
        Optional<Stored> stored,
        Optional<KnowsDeletions> deletions,
        Optional<HostedMachines> group,
        HostAware aware,
        boolean hasExactDigest) {
    private static final HostAware UNAWARE = new HostAware() {};

    public static HostedMachine of(StateMachine code) {
        Optional<KeptEffects> effects = as(code, SchemaMachine.class).flatMap(SchemaMachine::keptEffects);
        return new HostedMachine(
                code,
                as(code, SessionMachine.class),
                as(code, Watchable.class),
                as(code, Versioned.class),
                as(code, SchemaMachine.class),
                as(code, Freezable.class),
                as(code, Digestible.class),
                as(code, Sized.class),
                as(code, Holdings.class).or(() -> effects),
                effects,
                as(code, Stored.class),
                as(code, KnowsDeletions.class),
                as(code, NamedMachines.class).map(NamedMachines::members),
                as(code, HostAware.class).orElse(UNAWARE),
                code instanceof Digestible || code instanceof CanonicalSnapshot || code instanceof Stored);
    }

    /** Returns a machine as a type that this package cannot name, such as a program's class; empty if it is none. */
    public static <T> Optional<T> as(StateMachine code, Class<T> type) {
        return Optional.of(code).filter(type::isInstance).map(type::cast);
    }

    /** Returns the machines of its group, or this one alone, for which no command has a name. */
    public HostedMachines members() {
        return group.orElseGet(() -> new HostedMachines(Map.of(HostedMachines.MAIN, this)));
    }

    public byte[] apply(Origin origin, byte[] command) {
        return timed.isPresent() ? timed.get().apply(origin, command) : code.apply(origin.index(), command);
    }

    /** Applies a command, without allocating an {@link Origin} for a machine that takes none. */
    public byte[] apply(long index, long time, long session, byte[] command) {
        if (group.isPresent()) {
            return group.get().apply(index, time, session, command);
        }
        return timed.isPresent() ? apply(new Origin(index, time, session), command) : code.apply(index, command);
    }

    /** Returns whether a reply says that the machine has not accepted its command at all. */
    public boolean isRefusal(byte[] reply) {
        return withSchemas.isPresent()
                ? withSchemas.get().versionThatRefused(reply).isPresent()
                : aware.isRefusal(reply);
    }

    public boolean isHolder(long session) {
        return timed.isPresent() && timed.get().isHolder(session);
    }

    public long nextExpiry() {
        return timed.isPresent() ? timed.get().nextExpiry() : SessionMachine.NEVER;
    }

    /** Only the key-value store and the locks are aware of their host, apart from a group of machines. */
    public boolean isBuiltIn() {
        return aware != UNAWARE && group.isEmpty();
    }

    public boolean isVersionedByLevel() {
        return code instanceof VersionedByLevel;
    }

    public int oldestVersion() {
        return versioned.map(Versioned::oldestVersion).orElse(1);
    }

    public int newestVersion() {
        return versioned.map(Versioned::newestVersion).orElse(1);
    }

    /**
     * Restores a snapshot.
     *
     * @param version the version of the machine that wrote the snapshot
     */
    public void restore(int version, InputStream in) throws IOException {
        if (versioned.isPresent()) {
            versioned.get().restore(version, in);
        } else {
            code.restore(in);
        }
    }
}
