package io.balsa.lock;

import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockCommand.Acquire;
import io.balsa.lock.protocol.LockCommand.Announce;
import io.balsa.lock.protocol.LockCommand.Release;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rules for permits in their simplest form: one list of all claims, in the order of arrival. It has no fences. */
final class LockModel {
    private final List<Entry> entries = new ArrayList<>();

    /** A claim of an owner, which waits until it is held. */
    static final class Entry {
        private final long session;
        private final Acquire wanted;
        private boolean held;
        private int count = 1;

        Entry(long session, Acquire wanted) {
            this.session = session;
            this.wanted = wanted;
        }

        int permits() {
            return wanted.permits();
        }

        int limit() {
            return wanted.limit();
        }

        String owner() {
            return session + "/" + wanted.owner();
        }
    }

    /** Returns the reply that the machine must give, except for its fence. */
    LockReply apply(long session, LockCommand command) {
        if (command instanceof Acquire wanted) {
            return acquire(session, wanted);
        }
        if (command instanceof Release release) {
            return find(session, release.name(), release.owner())
                    .map(this::release)
                    .orElse(LockReply.of(Status.NOT_HELD));
        }
        Announce announce = (Announce) command;
        boolean done = find(session, announce.name(), announce.owner())
                .filter(entry -> entry.held)
                .isPresent();
        return LockReply.of(done ? Status.DONE : Status.NOT_HELD);
    }

    void endSession(long session) {
        entries.removeIf(entry -> entry.session == session);
        grant();
    }

    boolean isHolder(long session) {
        return entries.stream().anyMatch(entry -> entry.session == session);
    }

    List<Entry> holders(String name) {
        return of(name).stream().filter(entry -> entry.held).toList();
    }

    List<Entry> waiting(String name) {
        return of(name).stream().filter(entry -> !entry.held).toList();
    }

    private LockReply acquire(long session, Acquire wanted) {
        List<Entry> present = of(wanted.name());
        Optional<Entry> own = find(session, wanted.name(), wanted.owner());
        if (present.stream().anyMatch(entry -> entry.limit() != wanted.limit())
                || own.stream().anyMatch(entry -> entry.permits() != wanted.permits())) {
            return LockReply.of(Status.OTHER_LIMIT);
        }
        if (own.isPresent()) {
            own.get().count += own.get().held ? 1 : 0;
            return reply(own.get());
        }
        Entry entry = new Entry(session, wanted);
        entries.add(entry);
        grant();
        if (!entry.held && !wanted.waits()) {
            entries.remove(entry);
            return LockReply.of(Status.TAKEN);
        }
        return reply(entry);
    }

    private LockReply release(Entry entry) {
        entry.count--;
        if (entry.count == 0) {
            entries.remove(entry);
            grant();
        }
        return new LockReply(Status.RELEASED, 0, entry.count);
    }

    private LockReply reply(Entry entry) {
        return entry.held
                ? new LockReply(Status.GRANTED, 0, entry.count)
                : new LockReply(
                        Status.WAITING, 0, 1 + waiting(entry.wanted.name()).indexOf(entry));
    }

    /** Grants permits to each claim that waits, unless an earlier one of the same name waits too. */
    private void grant() {
        for (Entry entry : entries) {
            String name = entry.wanted.name();
            int taken = holders(name).stream().mapToInt(Entry::permits).sum();
            boolean isFirst = !entry.held && waiting(name).get(0) == entry;
            entry.held |= isFirst && taken + entry.permits() <= entry.limit();
        }
    }

    private Optional<Entry> find(long session, String name, long owner) {
        return of(name).stream()
                .filter(entry -> entry.session == session && entry.wanted.owner() == owner)
                .findFirst();
    }

    private List<Entry> of(String name) {
        return entries.stream()
                .filter(entry -> entry.wanted.name().equals(name))
                .toList();
    }
}
