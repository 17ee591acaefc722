package io.balsa.sim;

import static io.balsa.sim.cluster.Cluster.S1;
import static io.balsa.sim.cluster.Cluster.S2;
import static io.balsa.sim.cluster.Cluster.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.client.KeptSession;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.WaitingList;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.ProgramProcess;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.server.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An owner that waits for a lock while another server becomes the leader, or while messages are lost. */
final class LockWaiterTest {
    private static final String LOCK = "a";
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(4);

    private final Cluster cluster = clusterWithLocks();
    private boolean started;
    private ProgramProcess program;
    private KeptSession holder;
    private KeptSession waiter;
    private boolean lost;

    private static Cluster clusterWithLocks() {
        ClusterEnvironment environment = ClusterEnvironment.of(1, Tuning.ORDINARY);
        environment.addMachines((process, main) -> CoordinationMachines.beside(main));
        return Cluster.in(environment, List.of(S1, S2, S3), List.of()).boot();
    }

    @BeforeEach
    void oneOwnerHoldsAndAnotherIsInTheQueue() throws LockFormatException {
        cluster.until(
                () -> cluster.safety().membershipChecks().newest().formatLevel() == FormatLevel.NEWEST,
                "all servers use the newest formats");
        program = new ProgramProcess(NodeId.of("program"), cluster, () -> started = true);
        cluster.until(() -> started, "the client runs");
        holder = await(KeptSession.open(program.connection(), TIME_TO_LIVE));
        waiter = await(KeptSession.open(program.connection(), TIME_TO_LIVE));
        assertThat(acquire(holder).status()).isEqualTo(Status.GRANTED);
        assertThat(acquire(waiter).status()).isEqualTo(Status.WAITING);
    }

    @Test
    void learnsOfItsGrantFromTheNextLeader() throws LockFormatException {
        CompletableFuture<Applied> grant = awaitGrant();

        cluster.crash(cluster.leader()).awaitLeader();
        submit(holder, new LockCommand.Release(LOCK, 1));

        assertGrantedWithin(Duration.ofSeconds(2), grant);
    }

    @Test
    void learnsOfItsGrantWithinASecondWhenTheAnswerIsLost() throws LockFormatException {
        CompletableFuture<Applied> grant = awaitGrant();
        cluster.runFor(Duration.ofSeconds(7));
        loseTheNext(message -> message instanceof ClientReply.Queried queried && isGrant(queried.answers()));

        submit(holder, new LockCommand.Release(LOCK, 1));

        assertGrantedWithin(Duration.ofSeconds(1), grant);
        assertThat(lost).isTrue();
    }

    @Test
    void learnsOfItsGrantWithinASecondWhenItsQueryIsLost() throws LockFormatException {
        loseTheNext(message -> message instanceof ClientRequest.Query query
                && query.waitMillis().orElse(0L) > 0);
        CompletableFuture<Applied> grant = awaitGrant();

        submit(holder, new LockCommand.Release(LOCK, 1));

        assertGrantedWithin(Duration.ofSeconds(1), grant);
        assertThat(lost).isTrue();
    }

    @Test
    void idleQueriesAreSentOnceAndShareTwoChecksASecond() {
        List<ClientRequest.Query> sent = new ArrayList<>();
        cluster.onEach(ClientRequest.Query.class, sent::add);
        List<CompletableFuture<Applied>> grants =
                Stream.generate(this::askForGrant).limit(100).toList();

        cluster.runFor(Duration.ofSeconds(10));

        assertThat(grants).noneMatch(CompletableFuture::isDone);
        assertThat(sent).filteredOn(query -> query.waitMillis().orElse(0L) > 0).hasSize(100);
        assertThat(sent).filteredOn(WaitingList::isQuestion).hasSizeBetween(10, 21);
    }

    private static boolean isGrant(byte[][] answers) {
        try {
            return LockReply.decode(answers[0]).status() == Status.GRANTED;
        } catch (LockFormatException anotherAnswer) {
            return false;
        }
    }

    private void loseTheNext(Predicate<Object> kind) {
        cluster.environment().network().rule(transmission -> {
            boolean loses = !lost && kind.test(transmission.message());
            lost |= loses;
            return loses ? Optional.empty() : Optional.of(transmission.message());
        });
    }

    private CompletableFuture<Applied> askForGrant() {
        return program.connection()
                .machine(CoordinationMachines.LOCKS)
                .await(new LockQuery.Await(LOCK, waiter.id(), 1).encode(), Duration.ofSeconds(30))
                .toCompletableFuture();
    }

    private CompletableFuture<Applied> awaitGrant() {
        CompletableFuture<Applied> grant = askForGrant();
        cluster.runFor(Duration.ofMillis(200));
        return grant;
    }

    private void assertGrantedWithin(Duration time, CompletableFuture<Applied> grant) throws LockFormatException {
        cluster.runFor(time);
        assertThat(grant).isDone();
        assertThat(LockReply.decode(grant.join().reply()).status()).isEqualTo(Status.GRANTED);
    }

    private LockReply acquire(KeptSession session) throws LockFormatException {
        return submit(session, new LockCommand.Acquire(LOCK, 1, 1, 1, true, new byte[0]));
    }

    private LockReply submit(KeptSession session, LockCommand command) throws LockFormatException {
        return LockReply.decode(
                await(session.machine(CoordinationMachines.LOCKS).submit(command.encode()))
                        .reply());
    }

    private <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        cluster.until(future::isDone, "there is an answer");
        return future.join();
    }
}
