package io.balsa.sim.load;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.RaftClient;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.model.NodeId;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.Fingerprint;
import io.balsa.sim.fixture.SimMachine;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.SimDialer;
import io.balsa.sim.server.SimEnvironment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/**
 * A user of the production client {@link RaftClient}: has up to four requests under way at a time, and records their
 * outcomes.
 */
final class RealClientLoad {
    private static final int MAX_REQUESTS = 4;
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 4, 64 * 1024, 1024 * 1024, 16, false);

    private final String name;
    private final Cluster cluster;
    private final ClientHistory clientHistory;
    private final SplittableRandom random;
    private ClientProcess current;
    private long starts;
    private long words;
    private long unknown;
    private long done;
    private boolean closing;

    RealClientLoad(String name, Cluster cluster, ClientHistory clientHistory) {
        this.name = name;
        this.cluster = cluster;
        this.clientHistory = clientHistory;
        this.random = cluster.environment().random().split();
        this.current = new ClientProcess();
    }

    /** One process with one client. */
    private final class ClientProcess {
        private final NodeId id = NodeId.of(name + "-" + ++starts);
        private final SimDialer dialer;
        private final SimProcess process;
        private Optional<ActorRef<RaftClient.Command>> client = Optional.empty();
        private int open;

        ClientProcess() {
            ClusterEnvironment environment = cluster.environment();
            dialer = new SimDialer(id, cluster.environment(), cluster.servers());
            process = environment.system().boot(id.name(), this::behavior, ref -> client = Optional.of(ref));
        }

        private Behavior<RaftClient.Command> behavior(SimProcess itself) {
            ClusterEnvironment environment = cluster.environment();
            List<String> addresses =
                    cluster.ids().stream().map(SimEnvironment::address).toList();
            return RaftClient.create(new RaftClient.Setup(
                    SimEnvironment.TARGET,
                    addresses,
                    SETTINGS,
                    () -> environment.runtime().nanos(),
                    dialer,
                    0));
        }
    }

    /** Commands whose outcome it does not know. */
    long unknown() {
        return unknown;
    }

    /** Requests that were carried out. */
    long done() {
        return done;
    }

    void start() {
        scheduleNext(current);
    }

    void close() {
        closing = true;
    }

    boolean isIdle() {
        return current.open == 0;
    }

    /** Ends the process with everything that it has under way, and starts another in its place. */
    void crash() {
        cluster.environment().trace().note(() -> name + " crashes");
        cluster.environment().system().kill(current.process);
        current = new ClientProcess();
        scheduleNext(current);
    }

    private void scheduleNext(ClientProcess owner) {
        long pause = Duration.ofMillis(random.nextInt(80)).toNanos();
        cluster.environment().runtime().after(pause, () -> next(owner));
    }

    private void next(ClientProcess owner) {
        if (owner != current || closing) {
            return;
        }
        if (owner.client.isPresent() && owner.open < MAX_REQUESTS) {
            owner.open++;
            owner.client.get().tell(random.nextInt(4) == 0 ? query(owner) : submit(owner));
        }
        scheduleNext(owner);
    }

    private RaftClient.Command submit(ClientProcess owner) {
        String word = name + "-" + ++words;
        clientHistory.recordInvocation(word, owner.id.name());
        return new RaftClient.Submit(word.getBytes(StandardCharsets.UTF_8), outcome -> submitted(owner, word, outcome));
    }

    private void submitted(ClientProcess owner, String word, Outcome<Applied> outcome) {
        if (owner != current) {
            return;
        }
        owner.open--;
        if (outcome instanceof Outcome.Done<Applied> applied) {
            done++;
            clientHistory.recordAcknowledgement(word, applied.value().index());
        } else if (outcome instanceof Outcome.Unknown) {
            unknown++;
        } else {
            clientHistory.recordRefusal(word);
        }
    }

    private RaftClient.Command query(ClientProcess owner) {
        Freshness freshness = switch (random.nextInt(4)) {
            case 0 -> Freshness.of(Consistency.LINEARIZABLE);
            case 1 -> Freshness.linearizableAnywhere();
            case 2 -> Freshness.of(Consistency.LEASE);
            default -> Freshness.within(Duration.ofMillis(1 + random.nextInt(500)));
        };
        boolean stale = freshness.consistency() == Consistency.STALE;
        ClientHistory.ReadStart start = stale ? clientHistory.beginStaleRead() : clientHistory.beginRead();
        return new RaftClient.Query(SimMachine.fingerprintQuery(), freshness, outcome -> {
            if (owner == current) {
                owner.open--;
                answered(start, outcome);
            }
        });
    }

    private void answered(ClientHistory.ReadStart start, Outcome<Applied> outcome) {
        if (outcome instanceof Outcome.Done<Applied> answer) {
            done++;
            clientHistory.endRead(start, Fingerprint.of(answer.value().reply()));
        }
    }
}
