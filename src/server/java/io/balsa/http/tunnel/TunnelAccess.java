package io.balsa.http.tunnel;

import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.client.tunnel.Frame;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.http.access.AuditLog;
import io.balsa.http.access.Authenticator;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.model.Entries;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.model.ShardSet;
import io.balsa.model.UnknownEntryException;
import io.balsa.protocol.Request;
import io.balsa.protocol.SessionList;
import io.balsa.show.EntryLine;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.CertificateIdentity.Kind;
import io.balsa.tls.keys.ClientCredentials;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** What the client of one tunnel may do. The roles are those of the other routes. */
final class TunnelAccess {
    private final Authenticator authenticator;
    private final AuditLog audit;
    private final String name;
    private final HttpRequest handshake;
    private final Authenticator.Decision writing;
    private final Authenticator.Decision administering;

    TunnelAccess(Authenticator authenticator, AuditLog audit, HttpRequest handshake, String group) {
        this.name = ShardSet.mayBeShard(group) ? "tunnel of " + group : "tunnel";
        this.authenticator = authenticator;
        this.audit = audit;
        this.handshake = handshake;
        this.writing = decide(Kind.WRITE);
        this.administering = decide(Kind.ADMIN);
    }

    /** Returns the access of the same client to another group. */
    TunnelAccess in(String group) {
        return new TunnelAccess(authenticator, audit, handshake, group);
    }

    /** Returns false when the token was revoked or has another role, or the certificate has expired. */
    boolean isUnchanged() {
        Authenticator.Decision reading = decide(Kind.READ);
        return reading.refusal().isEmpty() && reading.who().equals(writing.who());
    }

    /** Returns the refusal of a request that the client's role does not allow, or that cannot be audited. */
    Optional<Frame> refusal(Frame frame) {
        Kind least = leastRole(frame);
        Authenticator.Decision decision = least == Kind.ADMIN ? administering : writing;
        if (least == Kind.ADMIN && decision.refusal().isEmpty()) {
            return audit.obstacle().map(why -> new Frame.Failed(frame.id(), false, Optional.of(Refusal.DENIED), why));
        }
        return decision.refusal().filter(problem -> least != Kind.READ).map(problem -> {
            audit.refused(decision.who(), describe(frame), problem.type().code());
            String reason = decision.who().isPresent()
                    ? problem.getMessage()
                    : "this needs the role " + CertificateIdentity.word(least) + ": " + ClientCredentials.ADVICE;
            return new Frame.Failed(frame.id(), false, Optional.of(Refusal.DENIED), reason);
        });
    }

    /** Records a request that only an administrator may send, and ignores others. */
    void record(Frame frame, String outcome) {
        if (leastRole(frame) == Kind.ADMIN) {
            audit.done(administering.who(), describe(frame), new byte[0], outcome);
        }
    }

    /** Replaces the ids of sessions, which are secrets, by their short names, unless the client is an administrator. */
    Entries visible(Entries entries) {
        if (administering.refusal().isEmpty() || entries.isEmpty()) {
            return entries;
        }
        return Entries.of(LongStream.rangeClosed(
                        entries.first().index(), entries.last().index())
                .mapToObj(index -> new LogEntry(entries.id(index), entries.timeAt(index), masked(entries, index)))
                .toList());
    }

    /**
     * Returns the entry without its secrets. An entry of a later version is replaced by a no-op, because this version
     * cannot know where its secrets are.
     */
    private static Payload masked(Entries entries, long index) {
        try {
            return masked(entries.entry(index).payload(), index);
        } catch (UnknownEntryException newer) {
            return new Payload.NoOp();
        }
    }

    private static Payload masked(Payload payload, long index) {
        if (payload instanceof Payload.Command command && command.session() != 0) {
            return new Payload.Command(
                    EntryLine.maskedSession(command.session()),
                    command.sequence(),
                    command.firstUnacknowledged(),
                    withoutSession(command.command()));
        } else if (payload instanceof Payload.OpenSession open) {
            return new Payload.OpenSession(
                    EntryLine.maskedSession(open.idAt(index)),
                    open.maxSessions(),
                    open.window(),
                    open.expireAfterMillis(),
                    open.maxReplyBytes());
        } else if (payload instanceof Payload.CloseSession close) {
            return new Payload.CloseSession(EntryLine.maskedSession(close.session()));
        }
        return payload;
    }

    /**
     * Masks the session in a {@code ReleaseFor} of the lock machine, the only command that has a session in its
     * content.
     */
    private static byte[] withoutSession(byte[] command) {
        if (!MachineAddress.isIn(command) || !MachineAddress.name(command).equals(CoordinationMachines.LOCKS)) {
            return command;
        }
        try {
            return LockCommand.decode(MachineAddress.content(command)) instanceof LockCommand.ReleaseFor release
                    ? MachineAddress.put(
                            CoordinationMachines.LOCKS,
                            new LockCommand.ReleaseFor(
                                            release.name(),
                                            EntryLine.maskedSession(release.session()),
                                            release.owner(),
                                            release.held())
                                    .encode())
                    : command;
        } catch (LockFormatException malformed) {
            return command;
        }
    }

    private static Kind leastRole(Frame frame) {
        if (frame instanceof Frame.Relay relay && relay.request() instanceof Request.Query query) {
            return Arrays.stream(query.queries()).anyMatch(SessionList.Query::isIn) ? Kind.ADMIN : Kind.READ;
        } else if (frame instanceof Frame.Ask ask && ask.question().isPrivileged()) {
            return Kind.ADMIN;
        }
        return frame instanceof Frame.Relay ? Kind.WRITE : Kind.READ;
    }

    private String describe(Frame frame) {
        if (frame instanceof Frame.Ask ask) {
            return name + " " + ask.question() + " at " + ask.address();
        }
        return leastRole(frame) == Kind.ADMIN ? name + " list of sessions" : name + " write";
    }

    private Authenticator.Decision decide(Kind least) {
        return authenticator.authenticate(handshake, Optional.of(least));
    }
}
