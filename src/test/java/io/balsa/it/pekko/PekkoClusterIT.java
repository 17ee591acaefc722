package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.Raft;
import io.balsa.client.RaftClient;
import io.balsa.client.delivery.Outcome;
import io.balsa.example.ShopSystem;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.tls.CertificateAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applications that are members of a Pekko Cluster, with Cluster Sharding, and have nodes of Balsa over TLS. They end
 * one after the other, while the next still runs. {@code -Dbalsa.cluster.rounds=50} is the long run.
 */
@Tag("light")
final class PekkoClusterIT {
    private static final EntityTypeKey<Question> KEY = EntityTypeKey.create(Question.class, "place");
    private static final int MEMBERS = 2;
    private static final int ROUNDS = Integer.getInteger("balsa.cluster.rounds", 1);
    private static final byte[] PUT = new KvCommand.Put(new byte[] {1}, new byte[] {2}).encode();

    /** One configuration for both: the application's actor system, and the node. */
    private static final Config BOTH = ConfigFactory.parseString("""
            pekko {
              actor {
                provider = cluster
                serialization-bindings {
                  "io.balsa.it.pekko.PekkoClusterIT$Question" = jackson-cbor
                  "io.balsa.it.pekko.PekkoClusterIT$Answer" = jackson-cbor
                }
              }
              remote.artery.canonical.hostname = "127.0.0.1"
            }
            raft {
              cluster-id = "shop"
              warmup = off
              tls.enabled = on
            }
            """);

    private static long slowestEnd;

    @TempDir
    private Path folder;

    private final List<Integer> ports = Ports.free(MEMBERS);
    private final List<Integer> raftPorts = Ports.free(MEMBERS);
    private final List<ActorSystem<?>> members = new ArrayList<>();
    private final List<Raft> rafts = new ArrayList<>();

    /** Asks an entity on which node of the Pekko Cluster it runs. */
    public record Question(ActorRef<Answer> replyTo) {}

    /** The port of an entity's actor system. */
    public record Answer(int port) {}

    @BeforeEach
    void issueKeys() throws Exception {
        CertificateAuthority certificateAuthority = new CertificateAuthority("ours");
        certificateAuthority.trust(folder.resolve("trust"));
        CertificateAuthority.password(folder.resolve("password"));
        for (int i = 0; i < MEMBERS; i++) {
            certificateAuthority.issue(folder.resolve("key-" + i), "urn:balsa:node:node-" + (i + 1));
        }
    }

    private static IntStream rounds() {
        return IntStream.rangeClosed(1, ROUNDS);
    }

    @AfterEach
    void endOneAfterTheOther() throws Exception {
        for (int i = 0; i < members.size(); i++) {
            long begin = System.nanoTime();
            if (i < rafts.size()) {
                rafts.get(i).close();
            }
            members.get(i).terminate();
            members.get(i).getWhenTerminated().toCompletableFuture().get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);
            slowestEnd = Math.max(slowestEnd, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
        }
    }

    @AfterAll
    static void tell() {
        System.out.println("of the applications with Pekko Cluster the slowest ended in " + slowestEnd + " ms");
    }

    /**
     * As the page on embedding recommends, a member that is downed ends its actor system, and the Balsa node continues.
     */
    @ParameterizedTest
    @MethodSource("rounds")
    void aNodeBesideTheMember(int round) throws Exception {
        for (int i = 0; i < MEMBERS; i++) {
            Config config = config(i, "raft", raftPorts);
            members.add(ActorSystem.create(Behaviors.empty(), "shop", config));
        }
        for (int i = 0; i < MEMBERS; i++) {
            rafts.add(Raft.start(config(i, "raft", raftPorts), new KeyValueMachine()));
        }

        assertEntitiesLiveOnAllMembers();
        for (Raft raft : rafts) {
            FirstAnswer.await(raft);
            Applied applied = raft.submit(PUT).toCompletableFuture().get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(applied.index()).isPositive();
        }
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void aNodeInTheActorSystemOfTheMember(int round) throws Exception {
        List<ActorSystem<RaftClient.Command>> shops = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            shops.add(ShopSystem.create(config(i, "shop", ports)));
        }
        members.addAll(shops);

        assertEntitiesLiveOnAllMembers();
        for (ActorSystem<RaftClient.Command> shop : shops) {
            ApplicationIT.awaitServed(shop);
            assertThat(ApplicationIT.submit(shop, PUT)).isInstanceOf(Outcome.Done.class);
        }
    }

    private void assertEntitiesLiveOnAllMembers() throws Exception {
        for (ActorSystem<?> member : members) {
            Waiting.await("all members are up", () -> up(member) == MEMBERS);
            ClusterSharding.get(member).init(Entity.of(KEY, context -> place(member)));
        }
        for (ActorSystem<?> member : members) {
            Set<Integer> seen = new HashSet<>();
            for (int entity = 0; seen.size() < MEMBERS; entity++) {
                seen.add(ClusterSharding.get(member)
                        .entityRefFor(KEY, "entity-" + entity)
                        .ask(Question::new, Duration.ofSeconds(30))
                        .toCompletableFuture()
                        .get(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .port());
            }
            assertThat(seen).containsExactlyInAnyOrderElementsOf(ports);
        }
    }

    private static Behavior<Question> place(ActorSystem<?> member) {
        return Behaviors.receiveMessage(question -> {
            question.replyTo().tell(new Answer(member.address().getPort().orElseThrow()));
            return Behaviors.same();
        });
    }

    private static long up(ActorSystem<?> member) {
        ClusterEvent.CurrentClusterState state = Cluster.get(member).state();
        List<MemberStatus> statuses = new ArrayList<>();
        state.getMembers().forEach(other -> statuses.add(other.status()));
        return statuses.stream().filter(MemberStatus.up()::equals).count();
    }

    private Config config(int member, String system, List<Integer> peers) {
        Map<String, Object> own = new HashMap<>();
        own.put("pekko.remote.artery.canonical.port", ports.get(member));
        own.put("pekko.cluster.seed-nodes", List.of("pekko://shop@127.0.0.1:" + ports.get(0)));
        own.put("raft.node-id", "node-" + (member + 1));
        own.put("raft.data-dir", folder.toString());
        for (int i = 0; i < MEMBERS; i++) {
            own.put("raft.peers.node-" + (i + 1), "pekko://" + system + "@127.0.0.1:" + peers.get(i) + "/user/raft");
        }
        own.put("raft.tls.key-store", folder.resolve("key-" + member).toString());
        own.put("raft.tls.trust-store", folder.resolve("trust").toString());
        own.put("raft.tls.password-file", folder.resolve("password").toString());
        return ConfigFactory.parseMap(own)
                .withFallback(BOTH)
                .withFallback(Timeouts.client())
                .resolve();
    }
}
