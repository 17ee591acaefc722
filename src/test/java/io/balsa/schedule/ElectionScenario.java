package io.balsa.schedule;

import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Election;
import java.time.Duration;

/**
 * Two programs are candidates. The first leaves, closes its coordination or is cut off, while it is being elected or
 * leads. Two never work at once, each term is ended once, nothing is called after the close, and the second follows.
 */
final class ElectionScenario {
    private final Run run;
    private final FakeLeader leader = new FakeLeader();
    private long lastFence;

    private final class Candidate {
        private final Program program = Program.of(leader);
        private final boolean worksInElected = run.oneIn(2);
        private Candidacy candidacy;
        private Candidate rival;
        private volatile boolean working;
        private volatile boolean closed;

        void join(Candidate other) {
            rival = other;
            candidacy = program.shared().election("election").join("candidate", this::elected, this::lost);
        }

        private void elected(Election.Term term) {
            run.check(!closed, "a program is not elected after its close");
            run.check(!working, "a term is ended before the next one begins");
            working = true;
            run.check(!rival.working, "an election never has two leaders");
            run.check(term.fence() > lastFence, "fences rise");
            lastFence = term.fence();
            if (worksInElected) {
                run.sleep(Duration.ofHours(1));
            }
        }

        private void lost(String reason) {
            run.check(working, "a term is ended once");
            run.check(!Thread.currentThread().isInterrupted(), "the interrupt of elected does not reach lost");
            working = false;
            run.saw("term");
        }

        void leave() {
            run.promptly("close", run.oneIn(2) ? candidacy::close : program.shared()::close);
            closed = true;
            run.check(!working, "close waits until the work has ended");
        }
    }

    ElectionScenario(Run run) {
        this.run = run;
    }

    void play() {
        Candidate first = new Candidate();
        Candidate second = new Candidate();
        first.join(second);
        run.pause(5);
        second.join(first);
        run.pause(30);
        if (run.oneIn(3)) {
            run.sleep(first.program.cutOff(run));
            run.pause(4);
        }
        first.leave();
        run.eventually(() -> second.working, "the other candidate follows");
        second.leave();
        first.program.close();
        second.program.close();
        leader.close();
    }
}
