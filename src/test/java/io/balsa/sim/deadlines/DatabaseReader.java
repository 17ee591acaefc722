package io.balsa.sim.deadlines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.lock.LockCommand;
import io.balsa.lock.LockFormatException;
import io.balsa.lock.LockProtocol;
import io.balsa.lock.LockReply;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.sim.deadlines.Planner.Line;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.typed.TypedInspection;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.ReaderReply.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One of the instances of a reader that copy the lines to one database, a request at each step. It acts as a paused
 * process does: once elected, it goes on until the database or the cluster refuses it, whatever has become of its
 * session.
 */
final class DatabaseReader {
    private static final String NAME = "database";
    private static final byte[] ACQUIRE = MachineAddress.put(
            LockProtocol.MACHINE,
            new LockCommand.Acquire(LockProtocol.OF_READERS + NAME, 1, 1, 1, false, new byte[0]).encode());

    private final PlannerCluster cluster;
    private final List<Row> database;
    private final EventCounts counts;
    private final TypedInspection records;
    private boolean isElected;

    /** The position that it believes the database to have. */
    private long stored;

    /** @param readAt the true date at which a reader got the line */
    record Row(Bookmark bookmark, Line line, long readAt) {}

    DatabaseReader(PlannerCluster cluster, List<Row> database, EventCounts counts) {
        this.cluster = cluster;
        this.database = database;
        this.counts = counts;
        this.records = cluster.machines.get().inspectForTestKit();
    }

    void kill() {
        isElected = false;
    }

    void step() throws IOException, LockFormatException {
        if (isElected) {
            read();
        } else if (winsElection()) {
            counts.add("terms", 1);
            stored = position();
            Optional<ReaderReply> reply = register();
            reply.ifPresent(known -> assertThat(known.status()).isEqualTo(Status.DONE));
            isElected = reply.isPresent();
        }
    }

    private boolean winsElection() throws LockFormatException {
        Outcome<SessionOpened> session =
                cluster.call((transport, answer) -> transport.openKept(Duration.ofSeconds(1), answer));
        if (!(session instanceof Outcome.Done<SessionOpened> opened)) {
            return false;
        }
        Outcome<Applied> outcome = cluster.call(
                (transport, answer) -> transport.submitKept(opened.value().session(), 1, 1, ACQUIRE, answer));
        assertThat(PlannerCluster.isOverQuota(outcome))
                .as("the quota keeps the reader from freeing it")
                .isFalse();
        return outcome instanceof Outcome.Done<Applied> done
                && LockReply.decode(done.value().reply()).status() == LockReply.Status.GRANTED;
    }

    Optional<ReaderReply> register() throws IOException {
        return decode(PlannerCluster.reply(cluster.submit(new EffectRequest.Register(NAME, position()).encode())));
    }

    private void read() throws IOException {
        Optional<ReaderReply> page = decode(
                cluster.await(new EffectRequest.ReadEvents(NAME, stored, 0, true).encode(), Duration.ofMillis(50)));
        if (stored != position()) {
            counts.add("overtaken", 1);
            isElected = false;
        } else if (page.isPresent()) {
            write(page.get());
        }
        if (cluster.environment.random().nextBoolean()) {
            cluster.submit(new EffectRequest.Confirm(NAME, stored).encode());
        }
    }

    private void write(ReaderReply page) throws IOException {
        assertThat(page.status()).isEqualTo(Status.DONE);
        for (ReaderReply.Part event : page.events()) {
            Line line = (Line) records.decodeEvent(event.version(), event.bytes());
            assertThat(event.date()).as("an event has the date of its handler").isEqualTo(line.date());
            database.add(
                    new Row(new Bookmark(event.position(), page.source()), line, cluster.environment.wallMillis()));
            stored = event.position();
        }
    }

    private long position() {
        return database.isEmpty()
                ? 0
                : database.get(database.size() - 1).bookmark().position();
    }

    private static Optional<ReaderReply> decode(Optional<byte[]> reply) throws IOException {
        return reply.isPresent() ? Optional.of(ReaderReply.decode(reply.get())) : Optional.empty();
    }
}
