package io.balsa.schedule;

import io.balsa.Applied;
import io.balsa.client.FakeTransport;
import io.balsa.client.KeptSession;
import io.balsa.client.SessionLostException;
import io.balsa.model.MachineAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Threads use a session at the moment at which it is closed, its client is closed, the cluster ends it, or an answer
 * comes as its time runs out. Each command gets an outcome, each listener is told once, and a loss is final.
 */
final class SessionScenario {
    private final Run run;
    private final FakeLeader leader = new FakeLeader();
    private final FakeTransport transport = new FakeTransport(leader);
    private KeptSession session;
    private boolean seenLost;

    SessionScenario(Run run) {
        this.run = run;
    }

    void play() throws Exception {
        session = (KeptSession) run.outcomeOf(KeptSession.open(transport.connection(), Program.TIME_TO_LIVE));
        int ending = run.choose(4);
        if (ending == 0) {
            transport.cutOff(session.timeLeft().minusMillis(run.choose(4)));
            run.sleep(session.timeLeft().minusMillis(3));
        }
        AtomicInteger told = new AtomicInteger();
        run.start("user 1", () -> use(told));
        run.start("user 2", () -> use(told));
        run.start("ender", () -> end(ending));
        run.joinAll();
        run.promptly("close", session::close);
        run.check(run.outcomeOf(session.ended()) instanceof String, "a closed session has ended");
        run.eventually(() -> told.get() >= 2, "each listener is told of the end");
        transport.connection().close();
        run.check(told.get() == 2, "a listener is told once");
        leader.close();
    }

    private void end(int ending) {
        run.pause(3);
        switch (ending) {
            case 1 -> {
                run.promptly("close", session::close);
                run.check(!leader.isOpen(session.id()), "close ends the session in the cluster");
            }
            case 2 -> run.promptly("close of the client", transport.connection()::close);
            case 3 -> leader.endSessions();
            default -> lookUntilLost();
        }
    }

    private void lookUntilLost() {
        for (int i = 0; i < 6 && isAlive(); i++) {
            run.sleep(Duration.ofMillis(1));
        }
    }

    private void use(AtomicInteger told) throws Exception {
        for (int i = 0; i < 2; i++) {
            boolean wasAlive = isAlive();
            CompletionStage<Applied> command = session.submit(MachineAddress.renewal());
            if (i == 0) {
                session.addListener(reason -> {
                    run.check(!isAlive(), "a session whose end is reported is not alive");
                    told.incrementAndGet();
                });
            }
            Object outcome = run.outcomeOf(command);
            boolean isLost = outcome instanceof SessionLostException;
            run.check(isLost ? !isAlive() : outcome instanceof Applied && wasAlive, "the outcome is true: " + outcome);
            run.saw(isLost ? "lost" : "applied");
        }
    }

    private boolean isAlive() {
        boolean wasLost = seenLost;
        boolean alive = session.isAlive();
        run.check(!(wasLost && alive), "a lost session never comes back");
        seenLost |= !alive;
        return alive;
    }
}
