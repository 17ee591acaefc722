package io.balsa.released;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedMachine;

/**
 * Issues tickets with consecutive numbers, and emits an event for each. Released nodes run this class too, so it may
 * use only the API of the last release.
 */
public final class TicketMachine extends TypedMachine<TicketMachine.Tickets> {
    public record Issue() implements Command<Long> {}

    public record Issued(long number) {}

    public record Tickets(long issued) {}

    @Override
    protected Tickets emptyState() {
        return new Tickets(0);
    }

    @Override
    protected Handlers<Tickets> handlers() {
        return newHandlers()
                .onCommand(Issue.class, (tickets, issue) -> issue(tickets.issued() + 1))
                .emits(Issued.class);
    }

    private static Effect<Tickets, Long> issue(long number) {
        return Effect.persist(new Tickets(number)).thenEmit(new Issued(number)).thenReply(number);
    }
}
