package io.balsa.sim.effects;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.sim.replay.ByteText;
import io.balsa.sim.runtime.Violation;
import io.balsa.typed.effect.Action.StashCommand;
import io.balsa.typed.effect.Action.Unstash;
import io.balsa.typed.protocol.StashReply;
import io.balsa.typed.protocol.Ticket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The commands that wait, and the one answer that each has got. */
final class StashModel {
    static final long LONGEST_WAIT = 3_600_000;

    /** An answer is kept for at least so many milliseconds. */
    private static final long ANSWER_KEPT = 60_000;

    /** By the index of the command, so the oldest is first. */
    private final SortedMap<Long, Waiter> waiting = new TreeMap<>();

    private final Map<Ticket, Answer> answers = new HashMap<>();

    /** The keys that were unstashed since the present command or timer began, and those of them that must still run. */
    private final Set<String> unstashed = new HashSet<>();

    private final Set<String> owed = new TreeSet<>();

    private record Waiter(Origin origin, String command, String key, long until, String otherwise) {
        Ticket ticket() {
            return new Ticket(origin.index(), origin.time());
        }
    }

    private record Answer(String reply, long time) {}

    /** Checks the reply to a command's own entry, and returns whether it waits. */
    boolean firstRun(HandlerCall call, byte[] reply) {
        Origin origin = call.origin();
        Optional<StashCommand> wait = waitOf(call);
        wait.ifPresent(stash -> {
            long until = origin.time() + Math.min(stash.longestWait(), LONGEST_WAIT);
            waiting.put(origin.index(), new Waiter(origin, call.input(), stash.key(), until, call.reply()));
        });
        boolean isRight = wait.isPresent()
                ? isStashed(new Ticket(origin.index(), origin.time()), reply)
                : call.reply().isEmpty() || call.reply().equals(HandlerCall.text(reply));
        if (!isRight) {
            throw new Violation("A client gets its handler's reply", call + " has led to " + ByteText.of(reply));
        }
        unstash(call, true);
        return wait.isPresent();
    }

    private static Optional<StashCommand> waitOf(HandlerCall call) {
        return call.all(StashCommand.class).reduce((first, last) -> last).filter(stash -> stash.longestWait() > 0);
    }

    private static boolean isStashed(Ticket ticket, byte[] reply) {
        return StashReply.in(reply).map(StashReply::ticket).equals(Optional.of(ticket));
    }

    /** @param binding false for a command that stays stashed, which cannot unstash without a limit */
    void unstash(HandlerCall call, boolean binding) {
        List<String> keys = call.all(Unstash.class).map(Unstash::key).toList();
        unstashed.addAll(keys);
        owed.addAll(binding ? keys : List.of());
        owed.removeIf(key -> oldest(key).isEmpty());
    }

    private Optional<Waiter> oldest(String key) {
        return waiting.values().stream().filter(one -> one.key().equals(key)).findFirst();
    }

    void runsAgain(Origin entry, HandlerCall call) {
        Waiter waiter = requireTurn(entry, call);
        Optional<StashCommand> wait = waitOf(call);
        if (wait.isEmpty()) {
            answer(waiter, call.reply().isEmpty() ? waiter.otherwise() : call.reply(), entry.time());
        } else {
            String key = wait.get().key();
            waiting.put(
                    call.origin().index(),
                    new Waiter(waiter.origin(), call.input(), key, waiter.until(), call.reply()));
            owed.removeIf(any -> any.equals(key) && any.equals(waiter.key()));
        }
        unstash(call, wait.isEmpty());
    }

    private Waiter requireTurn(Origin entry, HandlerCall call) {
        long index = call.origin().index();
        Waiter waiter = waiting.get(index);
        if (waiter == null) {
            throw new Violation(
                    "A stashed command that was answered or has gone never runs again",
                    call + " has run at index " + entry.index());
        }
        boolean isItsTurn =
                unstashed.contains(waiter.key()) && oldest(waiter.key()).equals(Optional.of(waiter));
        Origin expected = new Origin(index, entry.time(), waiter.origin().session());
        if (!isItsTurn || !call.origin().equals(expected) || !call.input().equals(waiter.command())) {
            throw new Violation(
                    "Only the oldest command of a key that is unstashed runs again",
                    call + " has run at index " + entry.index() + ", and these wait: " + waiting.values());
        }
        return waiter;
    }

    /** A command or timer is over, with all that it has unstashed. */
    void requireWoken(Origin entry) {
        if (!owed.isEmpty()) {
            throw new Violation(
                    "Unstashed commands run until one stays", owed + " have not all run at index " + entry.index());
        }
        unstashed.clear();
    }

    /** Ends the waits that are over at this time. */
    void expire(long time) {
        end(waiter -> waiter.until() <= time, time);
    }

    void sessionEnded(Origin entry) {
        end(waiter -> waiter.origin().session() == entry.session(), entry.time());
    }

    void abandon(List<Long> indexes, long time) {
        end(waiter -> indexes.contains(waiter.origin().index()), time);
    }

    private void end(Predicate<Waiter> isOver, long time) {
        for (Waiter waiter : waiting.values().stream().filter(isOver).toList()) {
            answer(waiter, waiter.otherwise(), Math.min(time, waiter.until()));
        }
    }

    private void answer(Waiter waiter, String reply, long time) {
        waiting.remove(waiter.origin().index());
        answers.put(waiter.ticket(), new Answer(reply, time));
    }

    void release(Ticket ticket) {
        waiting.values().removeIf(waiter -> waiter.ticket().equals(ticket));
        answers.remove(ticket);
    }

    /** Checks what a client is told about its command after this entry. */
    void checkAnswer(Ticket ticket, Origin entry, byte[] reply) {
        Answer answer = answers.get(ticket);
        boolean isRight;
        if (waiting.containsKey(ticket.index())) {
            isRight = isStashed(ticket, reply);
        } else if (StashReply.isForgotten(reply)) {
            isRight = answer == null || entry.time() >= answer.time() + ANSWER_KEPT;
        } else {
            isRight = answer != null && answer.reply().equals(HandlerCall.text(reply));
        }
        if (!isRight) {
            throw new Violation(
                    "A stashed command has one answer, and none once it is released",
                    "after index " + entry.index() + ", the client of " + ticket + " was told " + ByteText.of(reply)
                            + (answer == null ? ", but there is no answer" : ", but it has got " + answer));
        }
    }
}
