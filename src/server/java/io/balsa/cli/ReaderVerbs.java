package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.RefusedException;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.show.Covers;
import io.balsa.show.machine.JsonClient;
import io.balsa.show.machine.JsonShards;
import io.balsa.show.machine.ReaderAnswers;
import io.balsa.typed.Event;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;

/** The verbs for the events of a typed machine, and for their readers. */
@Command(
        name = "readers",
        description = "Lists the readers of your state machine's events, and the lag of each.",
        subcommands = {
            ReaderVerbs.Add.class,
            ReaderVerbs.Read.class,
            ReaderVerbs.Confirm.class,
            ReaderVerbs.Remove.class
        })
@Covers(value = Scope.SET, sets = true)
final class ReaderVerbs extends Verb {
    @Option(names = "--machine", scope = ScopeType.INHERIT, paramLabel = "NAME", description = MachineVerbs.MACHINE)
    private Optional<String> machine = Optional.empty();

    @Override
    void run(ClientMain client) {
        client.print(await(typedMachine(client).readers()));
    }

    private JsonShards typedMachine(ClientMain client) {
        JsonShards all = MachineVerbs.inAllShards(client, machine);
        await(all.shards().askAll(JsonClient::requireTyped));
        return all;
    }

    /** A verb for one reader. */
    abstract static class OfReader extends Verb {
        @ParentCommand
        private ReaderVerbs parent;

        @Parameters(index = "0", paramLabel = "READER", description = "The name of the reader.")
        private String name;

        abstract void run(ClientMain client, JsonShards machine, String reader);

        @Override
        final void run(ClientMain client) {
            String reader = JsonClient.reader(name);
            try {
                run(client, parent.typedMachine(client), reader);
            } catch (Failure | RefusedException thrown) {
                Failure failure = Failure.of(thrown);
                String list = "readers"
                        + parent.machine.map(one -> " --machine " + one).orElse("");
                throw failure.exitCode() == ClientExitCode.REFUSED
                        ? failure.withHint(Advice.run(list + " lists the readers and their positions"))
                        : failure;
            }
        }
    }

    @Command(name = "add", description = "Adds a reader, unless it exists. Events are kept until it confirms them.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Add extends OfReader {
        @Option(
                names = "--after",
                paramLabel = "POSITION",
                description =
                        "The bookmark or position of the last handled event, which counts as confirmed; default: a"
                                + " new reader begins with the oldest event that is kept.")
        private Optional<String> after = Optional.empty();

        @Override
        void run(ClientMain client, JsonShards machine, String reader) {
            client.print(await(machine.addReader(reader, JsonClient.bookmark(after))));
        }
    }

    @Command(name = "read", description = "Prints up to 1000 of a reader's next events, without confirming them.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Read extends OfReader {
        @Option(
                names = "--after",
                paramLabel = "POSITION",
                description = "Prints the events after this bookmark or position; default: the confirmed one.")
        private Optional<String> after = Optional.empty();

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "How long to wait for the first event; at most 5m.")
        private Optional<Duration> wait = Optional.empty();

        @Override
        void run(ClientMain client, JsonShards machine, String reader) {

            List<Event<byte[]>> events =
                    await(machine.events(reader, JsonClient.bookmark(after), MachineVerbs.checkedWait(wait)));
            client.print(ReaderAnswers.of(events, machine.shards().set()));
        }
    }

    @Command(name = "confirm", description = "Confirms that a reader has handled all events up to POSITION.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Confirm extends OfReader {
        @Parameters(
                index = "1",
                paramLabel = "POSITION",
                description = "The bookmark or position of the last handled event.")
        private String position;

        @Override
        void run(ClientMain client, JsonShards machine, String reader) {
            client.print(await(machine.confirm(reader, JsonClient.bookmark(Optional.of(position)))));
        }
    }

    @Command(
            name = "remove",
            description = "Removes a reader, and the events that only it needs. Once the last reader is removed,"
                    + " no events are kept.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Remove extends OfReader {
        @Override
        void run(ClientMain client, JsonShards machine, String reader) {
            client.print(await(machine.removeReader(reader)));
        }
    }
}
