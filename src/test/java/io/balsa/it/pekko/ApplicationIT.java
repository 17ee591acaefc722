package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.client.LogSubscription;
import io.balsa.client.RaftClient;
import io.balsa.client.delivery.Outcome;
import io.balsa.example.ShopSystem;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.protocol.Target;
import io.balsa.trace.RaftEvent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Pekko application with a node in it, as the page pekko.md shows it. */
@Tag("light")
final class ApplicationIT {
    private static final Path PAGE = Path.of("src/site/markdown/pekko.md");
    private static final Pattern CONF = Pattern.compile("```hocon\\n(# application.conf.*?)```", Pattern.DOTALL);
    private static final int LARGE = 900_000;

    @TempDir
    private Path folder;

    private final int port = Ports.free();
    private final Queue<String> paged = new ConcurrentLinkedQueue<>();
    private final BlockingQueue<RaftEvent> told = new LinkedBlockingQueue<>();
    private ActorSystem<RaftClient.Command> shop;

    /** Calls somebody when it matters, and counts the rest. */
    static Behavior<RaftEvent> observer(Consumer<String> pager, Consumer<RaftEvent> statistics) {
        return Behaviors.setup(context -> {
            context.getSystem().eventStream().tell(new EventStream.Subscribe<>(RaftEvent.class, context.getSelf()));
            return BehaviorBuilder.<RaftEvent>create()
                    .onMessage(RaftEvent.StorageFull.class, event -> {
                        pager.accept(event.node() + (event.full() ? " has no room" : " has room again"));
                        return Behaviors.same();
                    })
                    .onMessage(RaftEvent.class, event -> {
                        statistics.accept(event);
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    @BeforeEach
    void start() throws Exception {
        shop = ShopSystem.create(conf());
        shop.systemActorOf(observer(paged::add, told::add), "observer", MailboxSelector.bounded(1_000));
        awaitServed(shop);
    }

    @AfterEach
    void stop() {
        shop.terminate();
        Waiting.join(shop.getWhenTerminated());
    }

    @Test
    void entriesReachAnotherActorSystemHoweverLarge() {
        byte[] large = new KvCommand.Put(new byte[] {1}, new byte[LARGE]).encode();
        submit(new KvCommand.Put(new byte[] {1}, new byte[10]).encode());
        Applied applied = submit(large);

        try (Connection client = Connection.open(
                        List.of("pekko://shop@127.0.0.1:" + port + "/user/raft"),
                        new Target("shop", "main"),
                        Timeouts.client());
                LogSubscription log = client.subscribe(applied.index())) {
            assertThat(Waiting.join(log.next(Waiting.LIMIT)).getFirst().command())
                    .contains(large);
        }
    }

    @Test
    void anObserverLearnsHowFarTheLogIsCommitted() throws Exception {
        Applied applied = submit(new KvCommand.Put(new byte[] {1}, new byte[10]).encode());

        RaftEvent event = told.poll(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);
        while (!(event instanceof RaftEvent.CommitAdvanced advanced
                && advanced.last().index() >= applied.index())) {
            assertThat(event).isNotNull();
            assertThat(event.node()).hasToString("node-1");
            event = told.poll(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(paged).isEmpty();
    }

    /** Waits until the cold node of such an application applies a command. */
    static void awaitServed(ActorSystem<RaftClient.Command> shop) throws Exception {
        byte[] put = new KvCommand.Put(new byte[] {0}, new byte[0]).encode();
        Waiting.await("a command is applied", () -> submit(shop, put) instanceof Outcome.Done);
    }

    static Outcome<Applied> submit(ActorSystem<RaftClient.Command> shop, byte[] command) {
        CompletableFuture<Outcome<Applied>> answer = new CompletableFuture<>();
        shop.tell(new RaftClient.Submit(command, answer::complete));
        return Waiting.join(answer);
    }

    private Applied submit(byte[] command) {
        return ((Outcome.Done<Applied>) submit(shop, command)).value();
    }

    /** What the page shows as an {@code application.conf}, found on the class path as a program finds its own. */
    private Config conf() throws Exception {
        Matcher shown = CONF.matcher(Files.readString(PAGE));
        String text = shown.results().findFirst().orElseThrow().group(1);
        Path place = Files.createDirectory(folder.resolve("conf"));
        Files.writeString(
                place.resolve("application.conf"),
                text.replaceAll("\\b7051\\b", Integer.toString(port)).replace("/var/lib/shop", folder.toString()));
        try (URLClassLoader loader = new URLClassLoader(new URL[] {place.toUri().toURL()})) {
            return ConfigFactory.load(loader);
        }
    }
}
