package io.balsa.it.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.coordination.Coordination;
import io.balsa.example.Starts;
import io.balsa.it.fixture.PekkoApplications;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KvCommand;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaMessages.Submit;
import io.balsa.pekko.BalsaStreams;
import io.balsa.site.ShownOutput;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code and the configuration that the manual shows for Pekko applications. */
@Tag("light")
final class PekkoPageIT {
    @TempDir
    private Path folder;

    private final List<String> printed = new CopyOnWriteArrayList<>();

    private record Stored(Applied applied, Throwable failure) {}

    private ActorSystem<Void> start() {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
        printed.add(Starts.count(system));
        return system;
    }

    @Test
    void threeApplicationsCommit() throws Exception {
        String text = Files.readString(Path.of("src/site/markdown/pekko.md"))
                .split("```hocon", -1)[1]
                .split("```", -1)[0];
        String free = Pattern.compile("705\\d").matcher(text).replaceAll(port -> Integer.toString(Ports.free()));
        List<CompletableFuture<ActorSystem<Void>>> starts = new ArrayList<>();
        for (String node : List.of("node-1", "node-2", "node-3")) {
            starts.add(startWith(free + "raft { warmup = off, node-id = " + node + " }\n"));
        }
        try {
            List<ActorSystem<Void>> systems = starts.stream().map(Waiting::join).toList();

            assertThat(Coordination.of(Balsa.get(systems.get(0)))
                            .counter("starts")
                            .get())
                    .isEqualTo(3);
            ShownOutput.check("pekko.md", "com.shop.Starts", String.join("\n", printed));
        } finally {
            starts.forEach(start ->
                    Waiting.join(start.thenAccept(PekkoApplications::stop).exceptionally(failed -> null)));
        }
    }

    /** Runs the code of the page on a thread that finds this text as its {@code application.conf}. */
    private CompletableFuture<ActorSystem<Void>> startWith(String conf) throws IOException {
        Path place = Files.createTempDirectory(folder, "application");
        Files.writeString(place.resolve("application.conf"), conf + "raft.data-dir = \"" + place + "\"");
        ClassLoader loader = new URLClassLoader(new URL[] {place.toUri().toURL()});
        return CompletableFuture.supplyAsync(this::start, task -> {
            Thread thread = new Thread(task);
            thread.setContextClassLoader(loader);
            thread.start();
        });
    }

    @Test
    void actorsAndStreamsWrite() throws Exception {
        try (PekkoApplications applications = new PekkoApplications(folder, 1, "")) {
            ActorSystem<Void> system = applications.startServed(0);
            byte[] command = new KvCommand.Increment(new byte[1], 1).encode();
            List<LogEntry> view = new CopyOnWriteArrayList<>();
            TestProbe<Stored> stored = TestProbe.create(system);

            Waiting.join(stream(system, List.of(command, command), view));
            system.systemActorOf(
                    Behaviors.<Stored>setup(context -> {
                        store(context, command, Waiting.LIMIT);
                        return Behaviors.monitor(
                                Stored.class, stored.getRef(), Behaviors.receiveMessage(any -> Behaviors.same()));
                    }),
                    "writer",
                    Props.empty());

            assertThat(stored.receiveSeveralMessages(2, Waiting.LIMIT))
                    .allMatch(one -> one.failure() == null && one.applied().index() > 0);
            Waiting.await(
                    "four commands",
                    () -> view.stream()
                                    .filter(entry -> entry.payload() instanceof Payload.Command)
                                    .count()
                            >= 4);
        }
    }

    private static void store(ActorContext<Stored> context, byte[] command, Duration timeout) {
        Balsa balsa = Balsa.get(context.getSystem());
        context.askWithStatus(Applied.class, balsa.commands(), timeout, to -> new Submit(command, to), Stored::new);
        // or, without the actor in between:
        context.pipeToSelf(balsa.connection().submit(command), Stored::new);
    }

    private static CompletionStage<Done> stream(ActorSystem<?> system, List<byte[]> commands, List<LogEntry> view) {
        Balsa balsa = Balsa.get(system);
        BalsaStreams.entries(balsa, 1).runForeach(view::add, system);
        CompletionStage<Done> written = Source.from(commands).runWith(BalsaStreams.sink(balsa, 64), system);
        return written;
    }
}
