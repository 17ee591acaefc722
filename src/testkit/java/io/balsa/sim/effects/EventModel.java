package io.balsa.sim.effects;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.sim.replay.ByteText;
import io.balsa.sim.runtime.Violation;
import io.balsa.typed.effect.Action;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.ReaderReply.Part;
import io.balsa.typed.protocol.ReaderReply.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** All events that the handlers have emitted, and what each reader has confirmed. */
final class EventModel {
    /** The event at position 1 is the first. */
    private final List<Emitted> events = new ArrayList<>();

    private final Map<String, Long> confirmed = new HashMap<>();

    /** The oldest position at which each reader may begin again. Only unwanted events are confirmed after it. */
    private final Map<String, Long> stored = new HashMap<>();

    /** The readers that have moved since they were added. For all others, 0 stands for the place where they began. */
    private final Set<String> moved = new HashSet<>();

    private boolean hadReader;

    /** The events up to this position are gone. */
    private long released;

    private record Emitted(long index, long time, int version, String bytes) {}

    /** Returns how many events the call has added. */
    int emit(Origin entry, HandlerCall call) {
        int before = events.size();
        call.all(Action.Emit.class)
                .forEach(emit ->
                        events.add(new Emitted(entry.index(), entry.time(), call.version(), (String) emit.event())));
        release();
        return events.size() - before;
    }

    private void release() {
        if (hadReader) {
            released = confirmed.values().stream().min(Long::compare).orElse((long) events.size());
        }
    }

    void onCommand(long index, EffectRequest command, byte[] reply) {
        ReaderReply expected = ReaderReply.of(Status.NO_READER, 0);
        if (command instanceof EffectRequest.Register register) {
            expected = register(register.reader(), register.after());
        } else if (command instanceof EffectRequest.Confirm confirm && confirmed.containsKey(confirm.reader())) {
            expected = move(confirm.reader(), Math.max(confirm.position(), confirmed.get(confirm.reader())));
        } else if (command instanceof EffectRequest.Pass pass && confirmed.containsKey(pass.reader())) {
            expected = pass(pass);
        } else if (command instanceof EffectRequest.RemoveReader remove && confirmed.remove(remove.reader()) != null) {
            moved.remove(remove.reader());
            stored.remove(remove.reader());
            expected = ReaderReply.of(Status.DONE, 0);
        }
        release();
        require(expected, index, command, reply);
    }

    private ReaderReply register(String reader, long after) {
        if (confirmed.containsKey(reader) && stored.get(reader) <= after && after < confirmed.get(reader)) {
            stored.put(reader, after);
            return ReaderReply.of(Status.DONE, confirmed.get(reader));
        }
        return move(reader, after(reader, after));
    }

    private ReaderReply pass(EffectRequest.Pass pass) {
        long least = moved.contains(pass.reader()) ? stored.get(pass.reader()) : 0;
        ReaderReply reply = move(pass.reader(), Math.max(pass.position(), confirmed.get(pass.reader())));
        if (reply.status() == Status.DONE) {
            stored.put(pass.reader(), Math.max(least, pass.stored()));
        }
        return reply;
    }

    private long after(String reader, long wanted) {
        return wanted == EffectRequest.CONFIRMED || (wanted == 0 && !moved.contains(reader))
                ? confirmed.getOrDefault(reader, released)
                : wanted;
    }

    private ReaderReply move(String reader, long position) {
        ReaderReply reply = goingOnAfter(position);
        if (reply.status() == Status.DONE) {
            if (position != confirmed.getOrDefault(reader, released)) {
                moved.add(reader);
                stored.remove(reader);
            }
            stored.putIfAbsent(reader, position);
            confirmed.put(reader, position);
            hadReader = true;
        }
        return reply;
    }

    private ReaderReply goingOnAfter(long position) {
        if (position < released) {
            return ReaderReply.of(Status.REMOVED, released);
        }
        return position > events.size()
                ? ReaderReply.of(Status.UNKNOWN_POSITION, events.size())
                : ReaderReply.of(Status.DONE, position);
    }

    /** Checks what a reader has got after the entry at this index. Only a reader that was added ever asks. */
    void checkPage(long index, EffectRequest.ReadEvents query, byte[] reply) {
        ReaderReply expected = confirmed.containsKey(query.reader())
                ? goingOnAfter(after(query.reader(), query.after()))
                : ReaderReply.of(Status.NO_READER, 0);
        List<Part> page = require(expected, index, query, reply).events();
        long position = expected.position();
        if (expected.status() == Status.DONE && page.isEmpty() && position < events.size()) {
            throw new Violation("No event is lost", "after index " + index + ", " + query + " has got nothing");
        }
        for (Part part : page) {
            if (part.position() != ++position || position > events.size() || !isOf(position, part, query.skip())) {
                throw new Violation(
                        "A reader gets the events of the handlers, each at one position",
                        "after index " + index + ", " + query + " has got " + ByteText.of(part.bytes()) + " of index "
                                + part.index() + " at position " + part.position() + " in place of " + position + ": "
                                + (position > events.size() ? "none" : events.get((int) position - 1)));
            }
        }
    }

    private boolean isOf(long position, Part part, int skip) {
        Emitted event = events.get((int) position - 1);
        return part.index() == event.index()
                && part.time() == event.time()
                && part.version() == event.version()
                && skip + part.bytes().length + part.missing() == event.bytes().length()
                && event.bytes().startsWith(HandlerCall.text(part.bytes()), skip);
    }

    private static ReaderReply require(ReaderReply expected, long index, EffectRequest request, byte[] reply) {
        String rule = "Events are kept until all readers have confirmed them";
        try {
            ReaderReply given = ReaderReply.decode(reply);
            if (given.status() != expected.status() || given.position() != expected.position()) {
                throw new Violation(
                        rule,
                        "at index " + index + ", " + request + " has got " + given.status() + " " + given.position()
                                + " in place of " + expected.status() + " " + expected.position());
            }
            return given;
        } catch (IOException e) {
            throw new Violation(rule, "at index " + index + ", " + request + " has got " + ByteText.of(reply));
        }
    }
}
