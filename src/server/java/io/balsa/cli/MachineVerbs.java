package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.cli.failure.Blocking.Interrupted;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.program.CleanupAtExit;
import io.balsa.client.Connection;
import io.balsa.client.delivery.Freshness;
import io.balsa.model.Scope;
import io.balsa.protocol.ClientRequest;
import io.balsa.show.Covers;
import io.balsa.show.machine.JsonClient;
import io.balsa.show.machine.JsonShards;
import io.balsa.typed.protocol.CutShort;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs that send the commands and queries of a typed machine as JSON. */
final class MachineVerbs {
    static final String MACHINE = "A state machine of raft.machines; default: the main one.";

    private MachineVerbs() {}

    /** Returns the client of a machine; of the main one for no name. */
    static JsonClient machine(ClientMain client, Optional<String> name) {
        Connection connection = client.cluster().connection();
        return new JsonClient(connection, connection, name);
    }

    /** Does {@link #machine}, and fails unless the machine is a typed one. */
    static JsonClient typedMachine(ClientMain client, Optional<String> name) {
        JsonClient machine = machine(client, name);
        await(machine.requireTyped());
        return machine;
    }

    /** Returns the clients of a state machine in the group or the set that the command line names. */
    static JsonShards inAllShards(ClientMain client, Optional<String> name) {
        return new JsonShards(
                client.groups().map(group -> new JsonClient(group.connection(), group.connection(), name)));
    }

    /** Returns the value of {@code --wait}; zero without one. */
    static Duration checkedWait(Optional<Duration> wait) {
        Duration longest = ClientRequest.Query.LONGEST_WAIT;
        if (wait.filter(time -> time.compareTo(longest) > 0).isPresent()) {
            throw Failure.usage("--wait can be at most " + longest.toMinutes() + "m", "repeat the verb to wait longer");
        }
        return wait.orElse(Duration.ZERO);
    }

    /** A record on the command line, and the machine that it is for. */
    static final class Request {
        @Parameters(index = "0", paramLabel = "NAME", description = "The name of the record, such as Add.")
        private String name;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "JSON",
                description = "The fields of the record; default: {}.")
        private String json;

        @Mixin
        private Verb.Value source;

        @Option(names = "--machine", paramLabel = "NAME", description = MACHINE)
        private Optional<String> machine = Optional.empty();

        byte[] bytes(ClientMain client) {
            return JsonClient.request(name, source.orElse(client, json, "{}"));
        }

        /** With {@code --set}, chooses the shard by the record's routing key. */
        void route(ClientMain client, byte[] bytes, boolean isCommand) {
            client.namedSet()
                    .ifPresent(any ->
                            client.routeTo(await(inAllShards(client, machine).shardOf(bytes, isCommand))));
        }
    }

    @Command(
            name = "send",
            description = {
                "Sends a command to your typed state machine, and prints its reply as JSON.",
                "If the state machine stashes the command, the client waits for the reply; an interrupt"
                        + " removes the command from the stash. Without --session, the command's session ends when"
                        + " this verb finishes."
            })
    @Covers(value = Scope.GROUP, sets = true)
    static final class Send extends Verb {
        @Mixin
        private Request request;

        @Mixin
        private SessionVerbs.SessionOptions sessionOptions;

        @Override
        void run(ClientMain client) {
            byte[] command = request.bytes(client);
            request.route(client, command, true);
            JsonClient machine = typedMachine(client, request.machine);
            byte[] addressed = await(machine.command(command));
            CleanupAtExit.run(() -> {
                CompletionStage<Applied> sent = sessionOptions.send(client, addressed);
                Applied reply = reply(machine, sent);
                CutShort.in(reply.reply()).ifPresent(reason -> client.output().remark(reason.sentence()));
                client.print(await(machine.answer(command, true, reply)));
            });
        }

        private Applied reply(JsonClient machine, CompletionStage<Applied> sent) {
            CompletionStage<Applied> reply = machine.replyTo(sent, true);
            try {
                return await(reply);
            } catch (Interrupted interrupted) {
                reply.toCompletableFuture().cancel(false);
                CleanupAtExit.finish(() -> await(machine.withdraw(sent).exceptionally(unconfirmed -> null)));
                throw interrupted;
            }
        }
    }

    @Command(name = "query", description = "Sends a query to your typed state machine, and prints its reply as JSON.")
    @Covers(value = Scope.GROUP, sets = true)
    static final class Query extends Verb {
        @Mixin
        private Request request;

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "Answers as soon as the query's readyWhen condition holds, or after TIME; at most 5m.")
        private Optional<Duration> wait = Optional.empty();

        @Option(names = "--all", description = "With --set: queries all shards, and prints one line for each.")
        private boolean all;

        @Mixin
        private KeyValueVerbs.ReadOptions readOptions;

        @Override
        void run(ClientMain client) {
            byte[] query = request.bytes(client);
            Freshness freshness = readOptions.freshness(client);
            Duration time = checkedWait(wait);
            if (!time.isZero() && readOptions.consistency() != Consistency.LINEARIZABLE) {
                throw Failure.usage("--wait is for linearizable reads", "leave out --consistency");
            }
            if (all && !time.isZero()) {
                throw Failure.usage("--wait is for the query of one shard", "leave out --wait or --all");
            } else if (all && client.namedSet().isEmpty()) {
                throw Failure.usage("--all asks the shards of a set", "add --set NAME");
            } else if (all) {
                client.print(await(inAllShards(client, request.machine).readAll(query, freshness)));
                return;
            }
            request.route(client, query, false);
            JsonClient machine =
                    time.isZero() ? machine(client, request.machine) : typedMachine(client, request.machine);
            Applied applied = await(time.isZero() ? machine.read(query, freshness) : machine.await(query, time));
            client.print(await(machine.answer(query, false, applied)));
        }
    }
}
