package io.balsa.lock;

import io.balsa.InternalApi;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockCommand.Acquire;
import io.balsa.lock.protocol.LockCommand.Announce;
import io.balsa.lock.protocol.LockCommand.Release;
import io.balsa.lock.protocol.LockCommand.ReleaseFor;
import io.balsa.lock.protocol.LockCommand.Renew;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockQuery.Await;
import io.balsa.lock.protocol.LockQuery.Find;
import io.balsa.lock.protocol.LockQuery.Get;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.machine.CanonicalSnapshot;
import io.balsa.machine.Freezable;
import io.balsa.machine.Holdings;
import io.balsa.machine.HostAware;
import io.balsa.machine.KnowsDeletions;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.Sized;
import io.balsa.machine.Watchable;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.Holding;
import io.balsa.model.OwnKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The state machine for locks, semaphores and elections.
 *
 * <p>It applies {@link LockCommand}s and answers {@link LockQuery}s. Invalid bytes get a {@link LockReply} with {@code
 * MALFORMED}, and the same one on every server. What a session holds ends with the session; nothing else expires.
 */
@InternalApi
public final class LockMachine
        implements SessionMachine, Watchable, Freezable, CanonicalSnapshot, HostAware, Sized, Holdings, KnowsDeletions {
    /** The most bytes of a command that is exempt from the quota. Replicas decide by it, so it must not change. */
    private static final int LONGEST_OF_READER = 512;

    private final NameChanges changes = new NameChanges();
    private LockTable table = new LockTable(changes);
    private boolean sparesReaders;
    private long lastDeletion;
    private Optional<OwnKeys> ownKeys = Optional.empty();

    @Override
    public byte[] apply(Origin origin, byte[] command) {
        try {
            LockCommand decoded = LockCommand.decode(command);
            lastDeletion = decoded instanceof Renew || decoded instanceof Acquire ? lastDeletion : origin.index();
            return apply(origin, decoded).encode();
        } catch (LockFormatException e) {
            return LockReply.of(Status.MALFORMED).encode();
        }
    }

    @Override
    public boolean hasDeletedAt(long index) {
        return lastDeletion == index;
    }

    @Override
    public void generation(long generation, long index) {
        table.continueAbove(generation);
    }

    @Override
    public List<byte[]> urgentCommandPrefixes() {
        return LockProtocol.urgentPrefixes();
    }

    @Override
    public void sessionEnded(Origin origin) {
        table.endSession(origin);
    }

    /** Returns whether the session holds a name or waits for one. */
    @Override
    public boolean isHolder(long session) {
        return table.isHolder(session);
    }

    @Override
    public long usedBytes() {
        return table.usedBytes();
    }

    @Override
    public boolean mayGrow(long session, byte[] command) {
        return mayHold(session, command) && !isOfReader(session, command);
    }

    /**
     * Only a reader can free a quota that its events have filled, so it must be able to win its election. A session
     * gets one small claim for that, and the number of sessions has a limit.
     */
    private boolean isOfReader(long session, byte[] command) {
        try {
            return sparesReaders
                    && command.length <= LONGEST_OF_READER
                    && !table.isHolder(session)
                    && LockCommand.decode(command) instanceof Acquire acquire
                    && acquire.name().startsWith(LockProtocol.OF_READERS);
        } catch (LockFormatException e) {
            return false;
        }
    }

    @Override
    public void formatLevel(int level, long index) {
        sparesReaders = new Rules(level).sparesReaders();
    }

    @Override
    public void ownKeys(Optional<OwnKeys> keys) {
        ownKeys = keys;
    }

    @Override
    public boolean mayHold(long session, byte[] command) {
        try {
            LockCommand decoded = LockCommand.decode(command);
            if (decoded instanceof Announce announce) {
                return table.find(announce.name(), session, announce.owner())
                        .filter(claim -> Sized.ofArray(announce.value().length) > Sized.ofArray(claim.value().length))
                        .isPresent();
            }
            return session != 0 && decoded instanceof Acquire acquire && table.wouldClaim(session, acquire);
        } catch (LockFormatException e) {
            return false;
        }
    }

    @Override
    public Set<Long> holders() {
        return table.holders();
    }

    @Override
    public Stream<Holding> heldBy(long session) {
        return table.claimsOf(session).map(Claim::holding);
    }

    @Override
    public long nextExpiry() {
        return NEVER;
    }

    @Override
    public void expire(Origin origin) {}

    @Override
    public byte[] query(byte[] bytes) {
        try {
            LockQuery query = LockQuery.decode(bytes);
            if (query instanceof Get get) {
                return table.state(get.name()).encode();
            }
            if (query instanceof Await await) {
                return find(await)
                        .map(Claim::reply)
                        .orElse(LockReply.of(Status.NOT_HELD))
                        .encode();
            }
            return table.find((Find) query).encode();
        } catch (LockFormatException e) {
            return LockReply.of(Status.MALFORMED).encode();
        }
    }

    @Override
    public BooleanSupplier readyFor(byte[] bytes) {
        try {
            LockQuery query = LockQuery.decode(bytes);
            if (query instanceof Get get) {
                return changes.when(get.name(), () -> table.fence(get.name()) != get.knownFence());
            }
            if (query instanceof Await await) {
                return changes.when(
                        await.name(), () -> find(await).map(Claim::isHeld).orElse(true));
            }
            return () -> true;
        } catch (LockFormatException e) {
            return () -> true;
        }
    }

    @Override
    public Consumer<OutputStream> freeze() {
        LockSnapshot frozen = table.save();
        return out -> {
            try {
                frozen.write(out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        table.save().write(out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        table = new LockTable(changes, LockSnapshot.read(in));
        changes.addAll();
    }

    private LockReply apply(Origin origin, LockCommand command) {
        if (command instanceof Renew) {
            return LockReply.of(Status.DONE);
        }
        if (command instanceof ReleaseFor release) {
            return release(origin, release);
        }
        if (origin.session() == 0) {
            return LockReply.of(Status.NO_SESSION);
        }
        if (command instanceof Acquire acquire) {
            return isForeign(origin, acquire) ? LockReply.FOREIGN_TAG : table.acquire(origin, acquire);
        }
        if (command instanceof Release release) {
            return table.find(release.name(), origin.session(), release.owner())
                    .map(claim -> table.release(origin, claim))
                    .orElse(LockReply.of(Status.NOT_HELD));
        }
        return announce(origin, (Announce) command);
    }

    /** An owner that had its claim before the shard knew its keys may still use it. */
    private boolean isForeign(Origin origin, Acquire acquire) {
        return ownKeys.isPresent()
                && ownKeys.get().excludes(acquire.name().getBytes(StandardCharsets.UTF_8))
                && table.find(acquire.name(), origin.session(), acquire.owner()).isEmpty();
    }

    private LockReply release(Origin origin, ReleaseFor release) {
        Optional<Claim> claim = table.find(release.name(), release.session(), release.owner());
        if (claim.isEmpty()) {
            return LockReply.of(Status.NOT_HELD);
        }
        return claim.get().isHeld() && !release.held() ? claim.get().reply() : table.release(origin, claim.get());
    }

    private LockReply announce(Origin origin, Announce announce) {
        Optional<Claim> hold =
                table.find(announce.name(), origin.session(), announce.owner()).filter(Claim::isHeld);
        hold.ifPresent(claim -> table.announce(claim, announce.value()));
        return LockReply.of(hold.isPresent() ? Status.DONE : Status.NOT_HELD);
    }

    private Optional<Claim> find(Await await) {
        return table.find(await.name(), await.session(), await.owner());
    }
}
