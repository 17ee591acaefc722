package io.balsa.http.tunnel;

import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.SampleFrames;
import io.balsa.schedule.Run;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * At the node's end of a tunnel, two threads answer while the socket takes pieces and the tunnel is closed or aborted.
 * The socket is woken for each frame, frames stay whole and in order, and all memory is given back.
 */
public final class OutboxScenario {
    private static final int FRAMES = 3;
    private static final long ROOM = 1 << 20;

    private final Run run;
    private final TunnelBacklog backlog = new TunnelBacklog(ROOM);
    private final TunnelOutbox outbox = new TunnelOutbox(backlog);
    private final Semaphore woken = new Semaphore(0);
    private final SampleFrames client = new SampleFrames(false, Integer.MAX_VALUE);

    public OutboxScenario(Run run) {
        this.run = run;
    }

    public void play() throws Exception {
        outbox.open(woken::release);
        run.start("socket", this::write);
        Thread one = run.start("client 1", () -> answer(0));
        Thread other = run.start("client 2", () -> answer(FRAMES));
        boolean endsEarly = run.oneIn(2);
        if (!endsEarly) {
            one.join();
            other.join();
        }
        run.promptly("the end", endsEarly && run.oneIn(2) ? outbox::abort : outbox::close);
        run.joinAll();
        checkOrder(0);
        checkOrder(FRAMES);
        run.check(endsEarly || client.frames().size() == 2 * FRAMES, "a close loses no earlier frame");
        run.check(backlog.bytes().tryTake(1, 0) && backlog.bytes().tryTake(ROOM - 1, 0), "all memory is given back");
        run.check(!backlog.bytes().tryTake(1, 0), "no memory is given back twice");
    }

    private void answer(int first) {
        for (int id = first; id < first + FRAMES; id++) {
            outbox.channel(0, () -> true).send(new Frame.AtWork(id + 1));
        }
    }

    private void write() throws Exception {
        do {
            woken.acquire();
            byte[] piece = outbox.take().toArray();
            client.read(piece, piece.length);
        } while (!outbox.hasEnded());
    }

    private void checkOrder(int first) {
        List<Long> ids = client.frames().stream()
                .map(Frame::id)
                .filter(id -> id > first && id <= first + FRAMES)
                .toList();
        for (int i = 0; i < ids.size(); i++) {
            run.check(ids.get(i) == first + i + 1, "frames arrive in order and without a gap");
        }
    }
}
