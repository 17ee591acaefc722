package io.balsa.it.persistence;

import static io.balsa.it.fixture.Waiting.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Version;
import io.balsa.it.fixture.Waiting;
import io.balsa.model.FormatLevel;
import io.balsa.persistence.machine.JournalMachine;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes of the last release, with version 1 of the journal, are replaced one by one while entities write and
 * a live query reads. Three leaders are killed: one among nodes of both releases, one as it raises the format level,
 * and one in version 3. A majority is always up, so neither a write nor the query may fail.
 */
@Tag("slow-4")
final class JournalUpgradeIT {
    private static final String MACHINE = "machines.journal = \"" + JournalMachine.class.getName() + "\"";
    private static final int ACCOUNTS = 6;

    /** Each account writes so many events between two steps. */
    private static final int EVENTS_PER_STEP = 20;

    /** The first write of version 2 jumps above this offset. Version 1 counts from 1. */
    private static final long OFFSETS_OF_VERSION_2 = 1L << 49;

    @TempDir
    private Path folder;

    @AutoClose
    private NodeProcesses nodes;

    private ActorSystem<Void> application;
    private AccountWriters writers;
    private final Queue<Row> live = new ConcurrentLinkedQueue<>();

    @Test
    void everyEventKeepsItsOffsetThroughAnUpgradeUnderLoadWithKills() throws Exception {
        startRelease(Release.last());
        try (PekkoApplications applications =
                        new PekkoApplications(folder, 0, Account.SETTINGS + Files.readString(nodes.conf()));
                AccountWriters load = new AccountWriters(start(applications), ACCOUNTS)) {
            writers = load;
            CompletionStage<Done> following = Row.journal(application)
                    .eventsByTag(AccountWriters.TAG, Offset.noOffset())
                    .map(Row::ofUntyped)
                    .runForeach(live::add, application);
            awaitWrites();
            List<Row> ofRelease = taggedAfter(0);

            upgrade();

            writers.stop();
            List<Row> all = taggedAfter(0);
            checkOffsets(ofRelease, all);
            writers.checkAgainst(all);
            checkLiveQuery(following, all);
            checkReplicas();
        }
    }

    private void startRelease(Release release) throws Exception {
        Path home = Version.withStateOnDisk(release, folder).home();
        Files.copy(release.file("balsa-persistence.jar"), home.resolve("lib/balsa-persistence-0-" + release + ".jar"));
        nodes = new NodeProcesses(folder, MACHINE);
        nodes.runFrom(home, Map.of());
        nodes.startAll();
        nodes.await(
                "the formats of the release are in use",
                () -> nodes.ids().stream()
                        .allMatch(id -> nodes.status(id)
                                .flatMap(Status::formats)
                                .filter(levels -> levels.cluster() == release.formatLevel())
                                .isPresent()));
        nodes.runFrom(Version.TODAY.home(), Map.of());
    }

    private ActorSystem<Void> start(PekkoApplications applications) {
        application = applications.startServed(0);
        return application;
    }

    private void upgrade() throws Exception {
        List<String> released = new ArrayList<>(nodes.ids());
        String follower = nodes.others(nodes.awaitLeader()).getFirst();
        released.remove(follower);
        assertThat(nodes.stop(follower)).isZero();
        restart(follower);

        String leader = nodes.awaitLeader(); // on a busy host, the upgraded node may have won an election
        String second = released.remove(Math.max(0, released.indexOf(leader)));
        nodes.kill(second);
        restart(second);

        assertThat(nodes.stop(released.getFirst())).isZero();
        awaitWrites();
        assertThat(Row.lastOffset(taggedAfter(0))).as("version 1 still runs").isLessThan(OFFSETS_OF_VERSION_2);
        nodes.start(released.getFirst());
        restart(killTheLeaderAsItRaisesTheLevel());

        nodes.awaitNewestFormats();
        nodes.await("all nodes run version 3", () -> nodes.ids().stream().allMatch(this::runsVersion3));
        awaitWrites();
        String lastLeader = nodes.awaitLeader();
        nodes.kill(lastLeader);
        restart(lastLeader);
    }

    /** Starts a node of this build after the others have stored events without it. */
    private void restart(String id) throws Exception {
        awaitWrites();
        String leader = nodes.awaitLeader();
        nodes.start(id);
        nodes.awaitCaughtUp(id, leader);
        awaitWrites();
    }

    /**
     * A leader logs the new level when it appends the entry, and raises the journal's version with another entry soon
     * after. The pauses of {@link Waiting} would miss that time, so this method looks more often.
     */
    private String killTheLeaderAsItRaisesTheLevel() throws Exception {
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < Waiting.LIMIT.toNanos()) {
            List<String> raising =
                    nodes.ids().stream().filter(this::hasRaisedTheLevel).toList();
            if (!raising.isEmpty()) {
                nodes.kill(raising.getFirst());
                return raising.getFirst();
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
        throw new AssertionError("no leader has raised the format level" + nodes.output());
    }

    private boolean hasRaisedTheLevel(String id) {
        try {
            return nodes.said(id).stream()
                    .filter(line -> line.contains(id + " changes the configuration"))
                    .anyMatch(line -> line.contains("formatLevel=" + FormatLevel.NEWEST));
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    private boolean runsVersion3(String id) {
        return nodes.status(id).stream()
                .flatMap(status -> status.versions().stream())
                .anyMatch(version -> version.machine().equals(JournalMachine.NAME) && version.played() == 3);
    }

    private void awaitWrites() throws Exception {
        List<Long> before = writers.progress();
        nodes.await("all accounts write", () -> {
            List<Long> now = writers.progress();
            return IntStream.range(0, ACCOUNTS).allMatch(i -> now.get(i) >= before.get(i) + EVENTS_PER_STEP);
        });
    }

    private List<Row> taggedAfter(long offset) {
        return join(Row.journal(application)
                .currentEventsByTag(AccountWriters.TAG, Offset.sequence(offset))
                .map(Row::ofUntyped)
                .runWith(Sink.seq(), application));
    }

    private void checkOffsets(List<Row> ofRelease, List<Row> all) {
        int ofVersion1 = (int)
                all.stream().filter(row -> row.offset() < OFFSETS_OF_VERSION_2).count();
        assertThat(ofRelease).hasSizeGreaterThanOrEqualTo(ACCOUNTS * EVENTS_PER_STEP);
        assertThat(ofVersion1).as("the events of version 1").isGreaterThan(ofRelease.size());
        assertThat(all.size() - ofVersion1).as("the events of version 2").isGreaterThan(ACCOUNTS * EVENTS_PER_STEP);
        assertThat(all.subList(0, ofRelease.size())).isEqualTo(ofRelease);
        assertThat(all.stream().map(Row::offset).toList()).isSorted().doesNotHaveDuplicates();
        assertThat(Row.after(0, application)).as("the query by slices").isEqualTo(all);
        for (int seen : List.of(ofRelease.size(), ofVersion1 - 1, ofVersion1, ofVersion1 + 1)) {
            assertThat(taggedAfter(all.get(seen - 1).offset()))
                    .as("a query that continues after %d events, where version 1 has %d", seen, ofVersion1)
                    .isEqualTo(all.subList(seen, all.size()));
        }
    }

    private void checkLiveQuery(CompletionStage<Done> following, List<Row> all) throws Exception {
        nodes.await(
                "the live query has the last event",
                () -> live.contains(all.getLast())
                        || following.toCompletableFuture().isDone());
        assertThat(following).isNotDone();
        assertThat(List.copyOf(live)).as("the live query").isEqualTo(all);
    }

    private void checkReplicas() throws Exception {
        nodes.await("all nodes still run version 3", () -> nodes.ids().stream().allMatch(this::runsVersion3));
        Shell.Result verified = nodes.verb("verify");
        assertThat(verified.code()).as(verified.err()).isZero();
        assertThat(verified.text()).contains("3 of 3 replicas").containsPattern("journal +same");
    }
}
