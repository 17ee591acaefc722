package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members with the settings that {@code pekko.md} recommends lose all their leases while the node is paused. */
@Tag("light")
final class BackAfterOutageIT {
    private static final EntityTypeKey<String> ACCOUNT = EntityTypeKey.create(String.class, "account");

    /** The name of the first begins that of the second, and so do the names of their proxies. */
    private static final List<String> SINGLETONS = List.of("reports", "reports-daily");

    private static final String QUICK = """
            pekko.actor.provider = cluster
            pekko.cluster.singleton.lease-retry-interval = 500 ms
            pekko.cluster.sharding { lease-retry-interval = 500 ms, retry-interval = 500 ms }
            raft.lease { heartbeat-timeout = 6 s, heartbeat-interval = 300 ms }
            """;

    private final Map<String, CompletableFuture<Answer>> questions = new ConcurrentHashMap<>();
    private final AtomicInteger running = new AtomicInteger();

    @TempDir
    private Path folder;

    private record Answer(String actor, long fence) {}

    @Test
    void singletonsAndEntitiesAnswerOnEveryMemberWithLargerFences() throws Exception {
        try (NodeProcesses nodes = new NodeProcesses(folder, 1);
                PekkoApplications applications =
                        new PekkoApplications(folder, 0, Files.readString(nodes.conf()) + recommended() + QUICK)) {
            nodes.startAll();
            List<ActorSystem<Void>> members = applications.startFirst(2);
            PekkoApplications.join(members);
            for (ActorSystem<Void> member : members) {
                PekkoApplications.awaitLeases(member);
            }
            List<RecipientRef<String>> ways =
                    members.stream().flatMap(member -> init(member).stream()).toList();
            List<Answer> before = ways.stream().map(this::ask).toList();
            assertThat(before).allMatch(answer -> answer.fence() > 0);

            nodes.freeze("node-1");
            Waiting.await("all have lost their leases", () -> running.get() == 0);
            nodes.thaw("node-1");
            // A proxy loses what it forwards before it has noticed the end of its singleton.
            Waiting.await("the singletons run again", () -> running.get() >= SINGLETONS.size());

            assertThat(ways.stream().map(this::ask).toList()).zipSatisfy(before, (now, earlier) -> {
                assertThat(now.actor()).isEqualTo(earlier.actor());
                assertThat(now.fence()).isGreaterThan(earlier.fence());
            });
        }
    }

    private static String recommended() throws IOException {
        String page = Files.readString(Path.of("src/site/markdown/pekko.md"));
        int begin = page.indexOf("pekko.cluster {", page.indexOf("## The Lease"));
        return page.substring(begin, page.indexOf("```", begin));
    }

    /** Returns the proxies of this member, and its way to one entity. */
    private List<RecipientRef<String>> init(ActorSystem<Void> member) {
        List<RecipientRef<String>> ways = new ArrayList<>();
        SINGLETONS.forEach(name -> ways.add(ClusterSingleton.get(member).init(SingletonActor.of(answering(), name))));
        ClusterSharding.get(member).init(Entity.of(ACCOUNT, entity -> answering()));
        ways.add(ClusterSharding.get(member).entityRefFor(ACCOUNT, "ann"));
        return ways;
    }

    private Behavior<String> answering() {
        return Behaviors.setup(context -> {
            running.incrementAndGet();
            return Behaviors.receive(String.class)
                    .onAnyMessage(question -> {
                        long fence = Balsa.get(context.getSystem())
                                .fence(context.getSelf())
                                .orElse(0);
                        questions
                                .get(question)
                                .complete(new Answer(context.getSelf().path().name(), fence));
                        return Behaviors.same();
                    })
                    .onSignal(PostStop.class, stop -> {
                        running.decrementAndGet();
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    private Answer ask(RecipientRef<String> way) {
        String question = UUID.randomUUID().toString();
        questions.put(question, new CompletableFuture<>());
        way.tell(question);
        return Waiting.join(questions.get(question));
    }
}
