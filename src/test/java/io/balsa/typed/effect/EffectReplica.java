package io.balsa.typed.effect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.machine.DueHandlerException;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.KeptEffects;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.session.CommandResult;
import io.balsa.machine.session.LimitedReplica;
import io.balsa.machine.session.Sessions;
import io.balsa.model.Configuration;
import io.balsa.model.DateStamp;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.EffectReport;
import io.balsa.model.FormatLevel;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.SkipCause;
import io.balsa.typed.Typed;
import io.balsa.typed.effect.Scripted.Do;
import io.balsa.typed.effect.Scripted.Hold;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderList;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A typed machine under the real table of sessions and the real quota. The test gives each entry its log time. */
final class EffectReplica {
    static final String READER = "test";

    private final Supplier<? extends Typed> machines;
    private Typed machine;
    private HostedMachine hosted;
    private Sessions sessions;
    private long quota;
    private int level = FormatLevel.NEWEST;
    private long index;
    private long time;

    EffectReplica(Scripted kind) {
        this(kind::create);
    }

    EffectReplica(Supplier<? extends Typed> machines) {
        this.machines = machines;
        start();
    }

    private void start() {
        machine = machines.get();
        hosted = HostedMachine.of(machine);
        sessions = new Sessions(hosted);
        limit(quota);
        atLevel(level);
    }

    void atLevel(int next) {
        level = next;
        effects().use(new Rules(next));
    }

    KeptEffects effects() {
        return hosted.effects().orElseThrow();
    }

    /** Applies an entry that says what the clocks show at a log time. */
    void stamp(long next, long earliest, long latest) {
        machine.applyDateStamp(new Origin(index + 1, next, 0), new DateStamp(earliest, latest, 3_600_000, index));
        at(next);
    }

    EffectReport report() {
        return machine.reportOnEffects(new Origin(index, time, 0)).orElseThrow();
    }

    /** Sets the quota on the heap and on disk; 0 for none. */
    void limit(long bytes) {
        quota = bytes;
        sessions.use(Configuration.of(Map.of(NodeId.of("n"), "a"))
                .atFormatLevel(FormatLevel.NEWEST)
                .with(Decisions.NONE.withQuota(bytes).withDiskQuota(new DiskQuota(bytes, false))));
    }

    /** Goes on with a new object of the machine, from a snapshot at this version. */
    void restart(int version) {
        restore(version, image());
    }

    private byte[] image() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            sessions.freeze().write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        out.writeBytes(snapshot());
        return out.toByteArray();
    }

    private void restore(int version, byte[] image) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(image));
        start();
        try {
            sessions.read(in);
            machine.restore(version, in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets a handler of version 1 fail at an empty entry, takes that entry back, and skips it as a cluster does. */
    void failAndSkipAt(long next) {
        byte[] before = image();
        DueHandlerException failure = catchThrowableOfType(DueHandlerException.class, () -> at(next));
        restore(1, before);
        sessions.skip(index, Optional.of(new SkipCause(index, failure.timer())));
        sessions.begin(index, time);
    }

    byte[] snapshot() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        hosted.freezable().orElseThrow().freeze().accept(out);
        return out.toByteArray();
    }

    Typed machine() {
        return machine;
    }

    HostedMachine hosted() {
        return hosted;
    }

    long nextExpiry() {
        return sessions.nextExpiry();
    }

    long index() {
        return index;
    }

    /** Applies an empty entry at a log time. A leader appends none for a time that the log has reached. */
    void at(long next) {
        time = next;
        sessions.begin(++index, time);
        assertThat(hosted.nextExpiry()).isGreaterThan(time);
    }

    /** Applies an empty entry for each time at which something expires, as an idle leader does. */
    void idleUntil(long end) {
        while (nextExpiry() <= end && nextExpiry() != SessionMachine.NEVER) {
            at(Math.max(time, nextExpiry()));
        }
        at(end);
    }

    /** Skips an entry whose cause the log does not name. */
    void skipAt(long next) {
        sessions.skip(index + 1, Optional.empty());
        at(next);
    }

    long open(long timeToLive) {
        at(time);
        sessions.open(index, new Payload.OpenSession(index, 100, 8192, timeToLive, 1 << 20));
        return index;
    }

    void close(long session) {
        at(time);
        sessions.close(session);
    }

    private CommandResult apply(long session, byte[] command) {
        at(time);
        return sessions.apply(new Payload.Command(session, index, index, command));
    }

    /** Returns the reply as JSON, or the cause of a refusal. */
    String run(String script) {
        return text(apply(0, machine.encode(new Do(script))));
    }

    String hold(long session, String script) {
        return text(apply(session, machine.encode(new Hold(script))));
    }

    String raw(String command) {
        return text(apply(0, command.getBytes(UTF_8)));
    }

    private static String text(CommandResult result) {
        return LimitedReplica.refusal(result)
                .map(refused -> refused.cause().name())
                .orElseGet(() -> text(result.reply()));
    }

    private static String text(byte[] reply) {
        if (StashReply.in(reply).isPresent() || StashReply.isForgotten(reply)) {
            return reply.length > 1 ? "stashed" : "forgotten";
        }
        return new String(reply, UTF_8).replaceAll("^\\+\"(.*)\"$", "$1");
    }

    /** Applies a command that must be stashed. */
    Ticket stash(long session, String script) {
        return StashReply.in(apply(session, machine.encode(new Do(script))).reply())
                .orElseThrow()
                .ticket();
    }

    String answer(Ticket ticket) {
        return text(machine.query(new EffectRequest.ReadAnswer(ticket).encode()));
    }

    Optional<CutShort> cutShort(Ticket ticket) {
        return CutShort.in(machine.query(new EffectRequest.ReadAnswer(ticket, true).encode()));
    }

    void tell(EffectRequest command) {
        apply(0, command.encode());
    }

    void release(Ticket ticket) {
        apply(0, new EffectRequest.Release(List.of(ticket)).encode());
    }

    void endWait(Ticket ticket) {
        apply(0, new EffectRequest.EndWait(ticket).encode());
    }

    ReaderReply send(EffectRequest command) {
        return reply(apply(0, command.encode()).reply());
    }

    ReaderReply read(String reader, long after) {
        return reply(machine.query(new EffectRequest.ReadEvents(reader, after, 0, true).encode()));
    }

    ReaderList readers() {
        try {
            return ReaderList.decode(machine.query(new EffectRequest.ListReaders().encode()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the first page of the kept events, each as its text and its log time. It adds a reader. */
    List<String> notes() {
        send(new EffectRequest.Register(READER, EffectRequest.CONFIRMED));
        return read(READER, EffectRequest.CONFIRMED).events().stream()
                .map(part -> new String(part.bytes(), UTF_8).replaceAll("Note \\{\"text\":\"(.*)\"}", "$1") + "@"
                        + part.time())
                .toList();
    }

    private static ReaderReply reply(byte[] bytes) {
        try {
            return ReaderReply.decode(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(new String(bytes, UTF_8), e);
        }
    }
}
