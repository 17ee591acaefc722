package io.balsa.it.pekko;

import io.balsa.it.fixture.FencedStore;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.example.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The worst split brain: each of three processes is a Pekko Cluster by itself and wants to run the singleton, so only
 * the lease keeps them apart. The process that runs it is killed or paused, together with its node. {@code
 * -Dbalsa.singleton.rounds=50} is the long run.
 *
 * <p>In CI, {@code BalsaLeaseTest} refuses a second owner, {@link BackAfterOutageIT} stops a singleton that loses its
 * lease, and {@code LockHoldersIT} kills and pauses holders.
 */
@Tag("soak")
public final class SingletonLeaseIT {
    private static final int ROUNDS = Integer.getInteger("balsa.singleton.rounds", 1);
    private static final List<String> NAMES = List.of("0", "1", "2");
    private static final String SETTINGS = """
            pekko.actor.provider = cluster
            pekko.cluster.singleton { use-lease = raft.lease, lease-retry-interval = 200 ms }
            raft.lease { heartbeat-timeout = %s ms, heartbeat-interval = 300 ms }
            """.formatted(Long.getLong("balsa.singleton.ttl", 6000));

    private final List<Long> waits = new ArrayList<>();

    @TempDir
    private Path folder;

    /** One of the processes. It says when each instance of the singleton starts and stops. */
    public static void main(String... args) throws Exception {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
        FencedStore store = new FencedStore(Path.of("."));
        Behavior<String> observed = Behaviors.setup(context -> {
            System.out.println("started");
            context.spawn(Singleton.job(Duration.ofMillis(20), fence -> store.write(fence, args[0])), "job");
            return Behaviors.receive(String.class)
                    .onSignal(PostStop.class, stop -> {
                        System.out.println("stopped");
                        return Behaviors.same();
                    })
                    .build();
        });
        Cluster.get(system).join(system.address());
        ClusterSingleton.get(system).init(SingletonActor.of(observed, "reports"));
        PekkoApplications.awaitLeases(system);
        System.out.println("ready");
    }

    @Test
    void theSingletonNeverWritesBesideItsSuccessor() throws Exception {
        FencedStore store = new FencedStore(folder);
        try (PekkoApplications applications = new PekkoApplications(folder, 3, SETTINGS);
                JavaPrograms programs = new JavaPrograms(folder)) {
            List<String> down = NAMES;
            for (int round = 0; round < ROUNDS; round++) {
                start(down, programs, applications);
                programs.signal(interrupt("STOP", programs, store), "CONT");
                down = List.of(interrupt("KILL", programs, store));
                down.forEach(programs::kill);
            }
        }
        waits.sort(null);
        System.out.println("singleton: " + ROUNDS + " pauses and kills each, " + store.lateWrites()
                + " late writes, the next writes after a median of " + waits.get(ROUNDS) + " ms, at most "
                + Collections.max(waits) + " ms");
        store.assertOneWriterAtATime(2 * ROUNDS + 1, ROUNDS);
    }

    private void start(List<String> names, JavaPrograms programs, PekkoApplications applications) throws IOException {
        for (String name : names) {
            programs.start(name, getClass(), applications.config(NAMES.indexOf(name)));
        }
    }

    /** Sends a signal to the process with the singleton, waits for a successor, and returns the name of the first. */
    private String interrupt(String signal, JavaPrograms programs, FencedStore store) throws Exception {
        for (String name : NAMES) {
            programs.await(name, "ready");
        }
        Waiting.await("the instance that was paused has stopped", () -> instances(programs) == 1);
        FencedStore.Attempt last = store.awaitWrite();
        long since = System.nanoTime();
        programs.signal(last.writer(), signal);
        Waiting.await("a successor of " + last, () -> store.newest().fence() > last.fence());
        waits.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since));
        return last.writer();
    }

    private static int instances(JavaPrograms programs) throws IOException {
        List<String> said = new ArrayList<>();
        for (String name : NAMES) {
            said.addAll(programs.said(name));
        }
        return Collections.frequency(said, "started") - Collections.frequency(said, "stopped");
    }
}
