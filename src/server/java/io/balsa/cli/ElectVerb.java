package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.Consistency;
import io.balsa.cli.cluster.ClusterAddresses;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.program.CleanupAtExit;
import io.balsa.cli.program.GuardedProgram;
import io.balsa.cli.program.RejoinPause;
import io.balsa.client.delivery.Freshness;
import io.balsa.config.ClassPath;
import io.balsa.coordination.Candidacy;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Election;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockState;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Covers;
import io.balsa.show.TextTable;
import io.balsa.startup.NetworkSettings;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code elect}: runs a program on one of several machines, or shows on which one. */
@Command(
        name = "elect",
        customSynopsis = {
            "client.sh elect [--value=TEXT] [--ttl=TIME] [--stop-timeout=TIME] NAME -- COMMAND [ARG…]",
            "       client.sh elect [--watch] NAME"
        },
        description = {
            "Runs a program on one of several hosts at a time, or shows which host runs it.",
            "Run this on each host with the same NAME. The client that wins the election runs the program,"
                    + " which gets its fence in BALSA_FENCE. The program is started and stopped as with lock. When it"
                    + " exits, another client can be elected. Until it is interrupted, this client rejoins the"
                    + " election after 1s, or after up to 1m if the program keeps exiting quickly.",
            "Without a program, it shows the leader, and exits with 1 if there is none."
        },
        footer = {"", "Example: client.sh elect scheduler --value \"$(hostname)\" -- ./scheduler.sh"})
@Covers(value = Scope.GROUP, sets = true)
final class ElectVerb extends Verb {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the election.")
    private String name;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "COMMAND", description = "The program and its arguments.")
    private List<String> command = List.of();

    @Option(
            names = "--value",
            paramLabel = "TEXT",
            description = "The value that identifies this leader to others; default: the address of this host.")
    private String value;

    @Mixin
    private LockVerbs.TimeToLive timeToLive;

    @Mixin
    private LockVerbs.StopTimeout stopTimeout;

    @Option(
            names = {"-w", "--watch"},
            description = "Shows each new leader, until interrupted.")
    private boolean watch;

    /** How the program has ended, and how long it has run. */
    private record End(String text, Duration run) {}

    @Override
    void run(ClientMain client) {
        LockVerbs.checkName(name);
        client.routeBy(bytes(name));
        if (command.isEmpty() && value != null) {
            throw Failure.usage(
                    "--value is for a client that takes part", Advice.run("elect NAME --value TEXT -- COMMAND"));
        }
        if (!command.isEmpty() && watch) {
            throw Failure.usage("--watch only shows the leader", "leave out --watch, or the program");
        }
        if (command.isEmpty()) {
            show(client);
        } else {
            takePart(client);
        }
    }

    private void takePart(ClientMain client) {
        String candidate = value == null ? address(client) : value;
        if (bytes(candidate).length > LockCommand.MAX_VALUE_BYTES) {
            throw Failure.usage(
                    "--value is longer than " + LockCommand.MAX_VALUE_BYTES + " bytes", "use a shorter text");
        }
        GuardedProgram program = LockVerbs.program(client, command, timeToLive.get(), stopTimeout.get());
        CleanupAtExit.run(
                program,
                () -> untilInterrupted(() -> {
                    requireElection(throughOutages(client, () -> state(client)));
                    Coordination shared = client.cluster().coordination(timeToLive.get());
                    try {
                        leadAgainAndAgain(client, shared.election(name), candidate, program);
                    } finally {
                        CleanupAtExit.finish(shared::close);
                    }
                }));
    }

    private static String address(ClientMain client) {
        ClusterAddresses known = client.addresses();
        return NetworkSettings.returnAddress(
                        ClassPath.withDefaults(known.config().config()), known.routes())
                .host();
    }

    private void requireElection(LockState state) {
        if (state.limit() > 1) {
            throw Failure.usage(
                    name + " is in use as a semaphore with " + state.limit() + " permits", "use another name");
        }
    }

    private void leadAgainAndAgain(ClientMain client, Election election, String candidate, GuardedProgram program) {
        RejoinPause rejoinPause = new RejoinPause();
        while (true) {
            End end = lead(client, election, candidate, program);
            Duration pause = rejoinPause.after(end.run());
            client.output()
                    .remark(name + ": " + end.text() + "; this client takes part again in " + pause.toSeconds() + "s");
            await(TimerThread.pause(pause));
        }
    }

    /** Waits until this client leads, and runs the program once. */
    private End lead(ClientMain client, Election election, String candidate, GuardedProgram program) {
        CompletableFuture<Election.Term> elected = new CompletableFuture<>();
        CompletableFuture<String> lost = new CompletableFuture<>();
        Candidacy candidacy = election.join(candidate, elected::complete, lost::complete);
        candidacy.whenFailed().thenAccept(elected::completeExceptionally);
        try {
            long fence = await(elected).fence();
            client.output().remark(name + ": this client leads, with fence " + fence);
            long begin = System.nanoTime();
            OptionalInt exitCode = program.run(fence, lost);
            Duration run = Duration.ofNanos(System.nanoTime() - begin);
            return exitCode.isPresent()
                    ? new End("the program has exited with code " + exitCode.getAsInt(), run)
                    : new End("the leadership was lost, and the program was ended: " + lost.join(), run);
        } finally {
            candidacy.close();
        }
    }

    private LockState state(ClientMain client) {
        byte[] query = LockVerbs.addressed(new LockQuery.Get(name, 0));
        return LockVerbs.state(await(client.cluster().query(query, Freshness.of(Consistency.LINEARIZABLE))));
    }

    private void show(ClientMain client) {
        LockState state = state(client);
        if (state.isFree() && !watch) {
            client.printIfJson(leader(state).json());
            throw new Failure(
                    ClientExitCode.REFUSED, name + " has no leader", Advice.run("elect NAME -- COMMAND takes part"));
        }
        client.print(leader(state));
        if (watch) {
            untilInterrupted(() -> follow(client, state.fence()));
        }
    }

    private void follow(ClientMain client, long shown) {
        long last = shown;
        while (true) {
            byte[] query = LockVerbs.addressed(new LockQuery.Get(name, last));
            byte[] answer = throughOutages(
                    client,
                    () -> await(client.cluster().await(query, WatchVerb.WAIT)).reply());
            LockState state = LockVerbs.state(answer);
            if (state.fence() == last) {
                pause();
            } else {
                client.print(leader(state));
            }
            last = state.fence();
        }
    }

    /** Returns the leader as one line; scripts get only the text with which it takes part. */
    private Answer leader(LockState state) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("election", name);
        json.put("leader", null);
        json.put("fence", state.fence());
        if (state.isFree()) {
            return Answer.of(json, "", "no leader");
        }
        byte[] leader = state.holders().get(0).value();
        Answer.put(json, "leader", "encoding", leader);
        String text = watch ? TextTable.exactLine(leader) : Answer.readable(leader);
        return Answer.of(json, text, TextTable.visibleLine(leader) + "  fence " + state.fence());
    }
}
