package io.balsa.schedule;

import io.balsa.Applied;
import io.balsa.client.RequestQueue;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Call;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.SendQueue;
import io.balsa.config.ClientSettings;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/**
 * Two threads submit, the client takes their commands, and another thread closes the queue, as the end of a node does.
 * The client gets only what was submitted, each command gets an outcome, and a closed queue stays closed.
 */
final class RequestScenario {
    private final Run run;
    private final RequestQueue queue =
            new RequestQueue(new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false), () -> 0);
    private final Semaphore woken = new Semaphore(0);
    private volatile boolean ended;

    RequestScenario(Run run) {
        this.run = run;
    }

    void play() throws Exception {
        queue.setWaker(woken::release);
        run.start("client", this::serve);
        Thread one = run.start("program 1", this::submit);
        Thread other = run.start("program 2", this::submit);
        run.pause(3);
        queue.close();
        one.join();
        other.join();
        ended = true;
        woken.release();
        run.joinAll();
        run.check(run.outcomeOf(queue.submit(new byte[1])) instanceof UnavailableException, "it stays closed");
        run.check(queue.pendingBytes() == 0, "all memory is given back");
    }

    private void submit() throws Exception {
        for (int i = 0; i < 4; i++) {
            CompletionStage<Applied> stage = queue.submit(new byte[1]);
            run.saw(run.outcomeOf(stage).getClass().getSimpleName());
        }
    }

    private void serve() throws InterruptedException {
        while (!ended) {
            woken.acquire();
            SendQueue calls = new SendQueue();
            queue.drainTo(calls);
            for (Call call : calls.takeAll()) {
                run.check(call.bytes().length == 1, "the client gets only commands that were submitted");
                queue.release(call.cost());
                call.answer(new Outcome.Done<>(new Applied(1, call.bytes())));
            }
        }
    }
}
