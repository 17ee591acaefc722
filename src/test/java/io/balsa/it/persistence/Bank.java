package io.balsa.it.persistence;

import com.typesafe.config.Config;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Waiting;
import io.balsa.it.persistence.Account.Command;
import io.balsa.it.persistence.Account.Summary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.stream.javadsl.Source;

/**
 * An application with a node, sharded accounts and their views. It writes to all accounts in turn until its folder has
 * the file {@value #STOP_FILE}, and prints each {@link Ack}. After a write without a reply, it sends one with a
 * new name, so each name is stored at most once.
 */
final class Bank {
    static final int ACCOUNTS = 1000;

    static final String STOP_FILE = "stop";
    static final String STOPPED = "writes no more";

    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, Account.TYPE);
    private static final int WRITES_PER_SECOND = 35;
    private static final int MOST_PARTS = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private Bank() {}

    /** The argument is a name that no other process has had. */
    public static void main(String... args) throws Exception {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "bank");
        Waiting.await("three members", () -> PekkoApplications.up(system) == 3);
        Config config = system.settings().config();
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(KEY, entity -> Account.create(entity.getEntityId(), Account.Snapshots.SMALL)));
        new AccountView(config.getString("bank.view")).start(system);
        AccountDigests.start(system);
        int first = config.getInt("bank.first-account");
        Source.range(0, Integer.MAX_VALUE - ACCOUNTS)
                .throttle(WRITES_PER_SECOND, Duration.ofSeconds(1))
                .takeWhile(turn -> !Files.exists(Path.of(STOP_FILE)))
                .mapAsyncUnordered(30, turn -> write(sharding, (first + turn) % ACCOUNTS, args[0] + "/" + turn))
                .run(system)
                .thenRun(() -> System.out.println(STOPPED));
    }

    private static CompletionStage<Done> write(ClusterSharding sharding, int account, String name) {
        int parts = ThreadLocalRandom.current().nextInt(MOST_PARTS) + 1;
        return sharding.entityRefFor(KEY, Integer.toString(account))
                .<Summary>ask(replyTo -> new Account.Write(name, parts, replyTo), PATIENCE)
                .thenApply(reply -> {
                    System.out.println(Ack.of(account, name, reply).line());
                    return Done.done();
                })
                .exceptionallyCompose(unanswered -> write(sharding, account, name + "+"));
    }
}
