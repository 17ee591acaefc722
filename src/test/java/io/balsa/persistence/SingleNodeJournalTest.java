package io.balsa.persistence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.attribute.PosixFilePermission.OWNER_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.cli.InProcessClient;
import io.balsa.cli.InProcessClient.Ended;
import io.balsa.client.Connection;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.ClassicEntity.Failed;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal of an application that names no cluster. */
@Tag("long")
final class SingleNodeJournalTest {
    /** At another address, a node raises the alarm address-differs, and scripts no longer find it. */
    @Test
    void itKeepsItsAddressAfterARestart(@TempDir Path folder) {
        String first = addressOfOneStart(folder);

        assertThat(addressOfOneStart(folder)).isEqualTo(first);
    }

    @Test
    void onlyToolsThatCanReadItsFolderReachIt(@TempDir Path folder) throws IOException {
        ActorSystem<Void> system = Applications.start(folder, "raft.tls { enabled = off, trust-store = unused.pem }");
        try {
            ClassicEntity.recover(system, "cart").persist("tea");
            String address = "127.0.0.1:"
                    + Files.readString(folder.resolve("local.port")).strip();
            Path secret = folder.resolve("local/tools.secret");

            Ended owner =
                    listIds(folder, "--endpoints", address, "--secret-file", secret.toString(), "--timeout", "60s");
            Ended stranger = listIds(folder, "--endpoints", address, "--timeout", "3s");

            assertThat(owner.out()).as(owner.err()).asString(UTF_8).contains("cart");
            assertThat(stranger.out()).isEmpty();
            assertThat(stranger.code()).as(stranger.err()).isNotZero();
            assertThat(Files.getPosixFilePermissions(secret)).containsOnly(OWNER_READ, OWNER_WRITE);
            assertThat(Files.getPosixFilePermissions(secret.getParent()))
                    .containsOnly(OWNER_READ, OWNER_WRITE, OWNER_EXECUTE);
        } finally {
            PekkoApplications.stop(system);
        }
    }

    private static Ended listIds(Path home, String... options) {
        Stream<String> verb = Stream.of("query", "--machine", "journal", "ListIds");
        return InProcessClient.run(home, Stream.concat(verb, Stream.of(options)).toArray(String[]::new));
    }

    private static String addressOfOneStart(Path folder) {
        ActorSystem<Void> system = Applications.start(folder, "");
        try {
            Connection node = Balsa.get(system).connection();
            return Waiting.join(node.runtime().servers()).get(0);
        } finally {
            PekkoApplications.stop(system);
        }
    }

    @Test
    void itServesNoPekkoClusterOfTwoAndSharesNoFolder(@TempDir Path folder) throws Exception {
        ActorSystem<Void> first = Applications.startAsMember(folder.resolve("first"));
        ActorSystem<Void> second = Applications.start(folder.resolve("second"), "pekko.actor.provider = cluster");
        try {
            assertThatThrownBy(() -> Applications.start(folder.resolve("first"), ""))
                    .hasMessageContaining("in use");
            ClassicEntity entity = ClassicEntity.recover(first, "cart").persist("alone");
            ClassicEntity other = ClassicEntity.recover(second, "cart");

            PekkoApplications.join(List.of(first, second));

            for (ActorSystem<Void> member : List.of(first, second)) {
                Waiting.await("the other member is seen", Balsa.get(member).connection()::isClosed);
                assertThatThrownBy(() -> Waiting.join(Balsa.get(member).tryLease()))
                        .hasStackTraceContaining("several members");
            }
            for (ClassicEntity writer : List.of(entity, other)) {
                writer.act(actor -> actor.write(List.of("together")));
                assertThat(writer.expect(Failed.class).cause())
                        .hasMessageContainingAll("several members", "raft.peers");
            }
        } finally {
            PekkoApplications.stop(second);
            PekkoApplications.stop(first);
        }
    }

    @Test
    void itGrantsTheLeasesOfProduction(@TempDir Path folder) throws Exception {
        ActorSystem<Void> system = Applications.start(folder, "pekko.cluster.sharding.use-lease = raft.lease");
        try {
            PekkoApplications.awaitLeases(system);

            assertThat(Waiting.join(
                            PekkoApplications.lease(system, "shard", "ann").acquire()))
                    .isTrue();
        } finally {
            PekkoApplications.stop(system);
        }
    }

    @Test
    void aClusterDoesNotBeginEmptyBesideItAndGetsItsJournalAsThePageSays(@TempDir Path folder) throws IOException {
        Path data = folder.resolve("data");
        List<Offset> offsets = writeACart(data);
        assertThatThrownBy(() -> Applications.start(data, "raft { cluster-id = shop, peers.a = \"127.0.0.1:1\" }"))
                .hasMessageContaining("has the journal of its single node");

        try (PekkoApplications instances = new PekkoApplications(folder, 0, "include \"balsa-persistence\"")) {
            List<ActorSystem<Void>> systems = moveAsThePageSays(folder).stream()
                    .map(settings -> instances.start(0, settings))
                    .toList();

            ClassicEntity cart = ClassicEntity.recover(systems.getFirst(), "cart");
            assertThat(cart.recovered().snapshot().snapshot()).isEqualTo("with tea");
            assertThat(cart.recovered().events()).containsExactly("rice");
            cart.persist("salt");
            assertThat(offsetsOfCart(systems.getLast())).hasSize(3).startsWith(offsets.toArray(Offset[]::new));
        }
    }

    /** Returns the offsets of the events. */
    private static List<Offset> writeACart(Path data) {
        ActorSystem<Void> system = Applications.start(data, "");
        try {
            ClassicEntity cart = ClassicEntity.recover(system, "cart").persist("tea");
            cart.act(actor -> actor.saveSnapshot("with tea")).expect(SaveSnapshotSuccess.class);
            cart.persist("rice");
            return offsetsOfCart(system);
        } finally {
            PekkoApplications.stop(system);
        }
    }

    private static List<Offset> offsetsOfCart(ActorSystem<?> system) {
        var events = Applications.queries(system).currentEventsByPersistenceId("cart", 0, Long.MAX_VALUE);
        return Applications.all(events.map(EventEnvelope::offset), system);
    }

    /** Runs the commands of the page in this folder and with free ports, and returns the settings of each instance. */
    private static List<Config> moveAsThePageSays(Path folder) throws IOException {
        String page = SitePages.read("persistence.md");
        String recipe = page.substring(page.indexOf("### From the single node"))
                .replace("shop.backup", folder + "/shop.backup")
                .replace("data/local/main", folder + "/data/local/main");
        for (String address : List.of("127.0.0.1:7051", "127.0.0.1:7052", "127.0.0.1:7053")) {
            recipe = recipe.replace(address, "127.0.0.1:" + Ports.free());
        }
        List<String> commands =
                firstBlock(recipe, "sh").replace("\\\n", "").lines().toList();
        assertThat(commands).hasSize(2);
        run(commands.getFirst(), folder);
        List<Config> instances = new ArrayList<>();
        for (String node : List.of("node-1", "node-2", "node-3")) {
            String data = folder.resolve(node).toString();
            run(commands.getLast().replace("/var/lib/shop", data).replace("--node node-1", "--node " + node), folder);
            instances.add(ConfigFactory.parseString(firstBlock(recipe, "hocon")
                    .replace("/var/lib/shop", data)
                    .replace("node-id = node-1", "node-id = " + node)));
        }
        return instances;
    }

    private static String firstBlock(String text, String language) {
        String fence = "```" + language + "\n";
        int begin = text.indexOf(fence) + fence.length();
        return text.substring(begin, text.indexOf("```", begin));
    }

    private static void run(String command, Path home) {
        assertThat(command).startsWith("bin/client.sh ");
        Ended ended = InProcessClient.run(
                home, command.substring("bin/client.sh ".length()).split(" +", -1));
        assertThat(ended.code()).as(ended.err()).isZero();
    }

    @Test
    void anApplicationWithAnotherJournalStartsItOnlyOnUse(@TempDir Path folder) {
        ActorSystem<Void> system =
                Applications.start(folder, "pekko.persistence.journal.plugin = pekko.persistence.journal.inmem");
        try {
            ClassicEntity.recover(system, "cart", "", "pekko.persistence.no-snapshot-store")
                    .persist("in memory");
            assertThat(folder).isEmptyDirectory();

            ClassicEntity.recover(system, "cart", Section.JOURNAL, "").persist("stored");
            assertThat(folder.resolve("local")).isDirectory();
        } finally {
            PekkoApplications.stop(system);
        }
    }
}
