package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.pekko.Balsa;
import io.balsa.testkit.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.ShardingMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shards with leases in two processes, beside three nodes. {@code -Dbalsa.shards=1000} is the long run.
 *
 * <p>In CI, {@code BalsaLeaseTest} renews a thousand leases, {@code BackAfterOutageIT} has shards that lose theirs, and
 * {@code LockHoldersIT} kills holders.
 */
@Tag("soak")
public final class ShardingLeaseIT {
    private static final int SHARDS = Integer.getInteger("balsa.shards", 40);

    /** Half of the default, because the test waits twice for this time. */
    private static final int TIMEOUT_SECONDS = 10;

    private static final String SETTINGS = """
            pekko.actor.provider = cluster
            pekko.actor.serialization-bindings {
              "io.balsa.it.pekko.ShardingLeaseIT$Question" = jackson-cbor
              "io.balsa.it.pekko.ShardingLeaseIT$Place" = jackson-cbor
            }
            pekko.cluster.sharding { use-lease = raft.lease, lease-retry-interval = 2 s, rebalance-interval = 1 h }
            pekko.cluster.sharding { retry-interval = 500 ms, passivation.strategy = none }
            raft.lease.heartbeat-interval = 500 ms
            """;

    @TempDir
    private Path folder;

    /** Asks the entity of a shard where it runs. */
    public record Question(int shard, ActorRef<Place> replyTo) {}

    /** The process of an entity, and the fence of its shard. */
    public record Place(long process, long fence) {}

    /** The other application. */
    public static void main(String... args) {
        region(ActorSystem.create(Behaviors.empty(), "shop"));
    }

    private static ActorRef<Question> region(ActorSystem<?> system) {
        Balsa balsa = Balsa.get(system);
        Behavior<Question> entity = Behaviors.receive((context, question) -> {
            question.replyTo()
                    .tell(new Place(
                            ProcessHandle.current().pid(),
                            balsa.fence(context.getSelf()).orElse(0)));
            return Behaviors.same();
        });
        return ClusterSharding.get(system)
                .init(Entity.of(EntityTypeKey.create(Question.class, "a place"), context -> entity)
                        .withMessageExtractor(new OneEntityInEachShard()));
    }

    private static final class OneEntityInEachShard extends ShardingMessageExtractor<Question, Question> {
        @Override
        public String entityId(Question question) {
            return "no. " + question.shard();
        }

        @Override
        public String shardId(String entityId) {
            return entityId;
        }

        @Override
        public Question unwrapMessage(Question question) {
            return question;
        }
    }

    @Test
    void shardsKeepTheirLeasesWithoutTheRaftLeaderAndMoveWhenTheirProcessDies() throws Exception {
        try (TestCluster nodes = TestCluster.start(KeyValueMachine::new);
                PekkoApplications applications = new PekkoApplications(folder, 0, settings(nodes));
                JavaPrograms programs = new JavaPrograms(folder)) {
            ActorSystem<Void> system = applications.start(0);
            Address other = joinWithOther(system, applications.config(1), programs);
            List<Place> before = places(system);
            assertThat(before).allMatch(place -> place.fence() > 0);

            nodes.leader().crash();
            TimeUnit.SECONDS.sleep(TIMEOUT_SECONDS); // a lease that is not renewed is lost by now
            assertThat(places(system)).isEqualTo(before);

            programs.kill("other");
            Cluster.get(system).down(other);
            Waiting.await("one region is left", () -> regions(system).size() == 1);
            assertMoved(before, places(system));
        }
    }

    private static String settings(TestCluster nodes) {
        return PekkoApplications.clientOf(nodes) + SETTINGS + "raft.lease.heartbeat-timeout = " + TIMEOUT_SECONDS
                + " s";
    }

    private Address joinWithOther(ActorSystem<Void> system, Config config, JavaPrograms programs) throws Exception {
        PekkoApplications.join(List.of(system));
        ConfigValue seeds =
                ConfigValueFactory.fromIterable(List.of(system.address().toString()));
        programs.start("other", getClass(), config.withValue("pekko.cluster.seed-nodes", seeds));
        Waiting.await("both regions are known", () -> regions(system).size() == 2);
        return regions(system).stream()
                .filter(address -> !address.equals(system.address()))
                .findFirst()
                .orElseThrow();
    }

    private static Set<Address> regions(ActorSystem<?> system) {
        Object reply = Waiting.join(Patterns.ask(
                Adapter.toClassic(region(system)), ShardRegion.getCurrentRegionsInstance(), Waiting.LIMIT));
        return ((ShardRegion.CurrentRegions) reply).getRegions();
    }

    private static List<Place> places(ActorSystem<?> system) {
        ActorRef<Question> region = region(system);
        return Waiting.join(Source.range(1, SHARDS)
                .mapAsync(
                        100,
                        shard -> AskPattern.<Question, Place>ask(
                                region, replyTo -> new Question(shard, replyTo), Waiting.LIMIT, system.scheduler()))
                .runWith(Sink.seq(), system));
    }

    private static void assertMoved(List<Place> before, List<Place> after) {
        long self = ProcessHandle.current().pid();
        assertThat(before).filteredOn(place -> place.process() != self).hasSizeGreaterThan(SHARDS / 4);
        assertThat(after).zipSatisfy(before, (now, earlier) -> {
            assertThat(now.process()).isEqualTo(self);
            assertThat(Long.compare(now.fence(), earlier.fence())).isEqualTo(earlier.process() == self ? 0 : 1);
        });
    }
}
