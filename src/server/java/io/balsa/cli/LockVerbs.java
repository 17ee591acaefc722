package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.Blocking.Interrupted;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.program.CleanupAtExit;
import io.balsa.cli.program.GuardedProgram;
import io.balsa.cli.program.StopLimits;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.coordination.Decoding;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedSemaphore;
import io.balsa.coordination.TakenException;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockState;
import io.balsa.model.Advice;
import io.balsa.model.MachineAddress;
import io.balsa.model.Scope;
import io.balsa.protocol.SessionList;
import io.balsa.show.Covers;
import io.balsa.show.LockList;
import io.balsa.show.SessionTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Verbs for locks and semaphores. A lock is a semaphore with one permit. {@link ElectVerb} is for elections. */
final class LockVerbs {
    private LockVerbs() {}

    @Command(
            name = "lock",
            customSynopsis = {
                "client.sh lock [--wait=TIME] [--ttl=TIME] [--stop-timeout=TIME] [--permits=N --of=M]",
                "         NAME -- COMMAND [ARG…]"
            },
            description = {
                "Runs a program while this client holds a lock, and exits with the exit code of the program.",
                "The program gets the fence (fencing token) of the lock in BALSA_FENCE. This number is"
                        + " larger than those of all earlier holders, so a database that rejects smaller ones is safe"
                        + " from a holder that was paused.",
                "When the program exits, the lock is lost, or this client exits, all processes of the program are"
                        + " stopped, including those in the background."
            },
            footer = {
                "",
                "Own exit codes, if the program has not run: 1 another client holds the lock, 3 the cluster",
                "was unavailable, 127 the program cannot be started. If it has run: 10 the lock was lost and",
                "the program was stopped, 137 this client received a signal and had to kill the program.",
                "Example: client.sh lock backup --wait 0 -- ./backup.sh --full"
            })
    @Covers(value = Scope.GROUP, sets = true)
    static final class Lock extends Verb {
        private static final Duration UNLIMITED = Duration.ofDays(36_500);

        @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
        private String name;

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "COMMAND",
                description = "The program and its arguments.")
        private List<String> command;

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = Durations.Waits.class,
                description = "How long to wait for the lock; 0 runs the program only if the lock is free."
                        + " Default: no limit.")
        private Duration wait = UNLIMITED;

        @Mixin
        private TimeToLive timeToLive;

        @Mixin
        private StopTimeout stopTimeout;

        @Option(
                names = "--permits",
                paramLabel = "N",
                description = "Acquires N permits of a semaphore that has --of permits; default: 1.")
        private int permits = 1;

        @Option(
                names = "--of",
                paramLabel = "M",
                description =
                        "The total number of permits, which must be the same for all clients. Default: 1, a lock.")
        private int limit = 1;

        private int exitCode;

        @Override
        void run(ClientMain client) {
            checkName(name);
            client.routeBy(bytes(name));
            if (permits < 1 || permits > limit) {
                throw Failure.usage(
                        "--permits must be 1 or more, and at most --of", Advice.run("lock pool --of 3 -- …"));
            }
            GuardedProgram program = program(client, command, timeToLive.get(), stopTimeout.get());
            CleanupAtExit.run(program, () -> {
                Coordination shared = client.cluster().coordination(timeToLive.get());
                try (Held held = acquireThroughOutages(client, shared.semaphore(name, limit))) {
                    exitCode = run(program, held);
                } finally {
                    // Ctrl-C also ends the program itself, so the interrupt may come while the lock is being released.
                    CleanupAtExit.finish(shared::close);
                }
            });
        }

        @Override
        int exitCode() {
            return exitCode;
        }

        /** Without {@code --wait}, a cluster that does not answer at the beginning is reported at once. */
        private Held acquireThroughOutages(ClientMain client, SharedSemaphore semaphore) {
            long end = System.nanoTime() + wait.toNanos();
            Duration left = wait;
            for (boolean isFirst = true; true; isFirst = false) {
                try {
                    return acquire(semaphore, left);
                } catch (UnavailableException outage) {
                    left = Duration.ofNanos(end - System.nanoTime());
                    requireTimeLeft(left, outage);
                    reportOutage(client, Failure.of(outage), !isFirst, "--wait is over");
                    pause();
                }
            }
        }

        private void requireTimeLeft(Duration left, UnavailableException outage) {
            if (wait.equals(UNLIMITED) || left.toMillis() <= 0) {
                throw outage;
            }
        }

        private Held acquire(SharedSemaphore semaphore, Duration left) {
            try {
                return wait.isZero()
                        ? semaphore.tryAcquire(permits).orElseThrow(this::taken)
                        : semaphore.acquire(permits, left);
            } catch (TakenException late) {
                throw taken();
            } catch (UnavailableException failure) {
                // The client reports an interrupted thread in this way, too.
                if (Thread.interrupted()) {
                    throw new Interrupted();
                }
                throw failure;
            } catch (IllegalArgumentException otherLimit) {
                throw Failure.usage(otherLimit.getMessage(), Advice.run("locks shows how many permits it has"));
            }
        }

        private Failure taken() {
            return new Failure(
                    ClientExitCode.REFUSED,
                    name + " is held by another client, so the program was not run",
                    Advice.run("locks shows the holders; a longer --wait waits for them"));
        }

        private int run(GuardedProgram program, Held held) {
            CompletableFuture<String> lost = new CompletableFuture<>();
            held.onLost(lost::complete);
            OptionalInt ended = program.run(held.fence(), lost);
            // Also when the program has ended by itself: another client may have run it at the same time.
            if (ended.isEmpty() || !held.isHeld()) {
                throw new Failure(
                        ClientExitCode.LOCK_LOST,
                        "the lock " + name + " was lost before its program had ended: "
                                + lost.getNow("it was not renewed in time"),
                        "see what the program has done; client.sh diagnose shows why the cluster did not answer");
            }
            return ended.getAsInt();
        }
    }

    @Command(
            name = "locks",
            description = {
                "Lists the locks, semaphores and elections in use, with their holders and waiters.",
                "Each row shows one moment; in a long list, these moments may differ."
            })
    @Covers(value = Scope.SET, sets = true)
    static final class Locks extends Verb {
        @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Lists only names that begin with PREFIX.")
        private String prefix = "";

        @Mixin
        private KeyValueVerbs.ReadOptions readOptions;

        @Override
        void run(ClientMain client) {
            checkLength(prefix);
            List<LockState> states = new ArrayList<>();
            Optional<LockQuery.Find> next = Optional.of(LockQuery.Find.of(prefix));
            while (next.isPresent()) {
                byte[] query = addressed(next.get());
                List<byte[]> answers =
                        await(client.groups().askAll(group -> group.query(query, readOptions.freshness(client))));
                LockState.Page page = LockState.Page.merge(
                        answers.stream()
                                .map(answer -> decoded(() -> LockState.Page.decode(answer)))
                                .toList(),
                        Integer.MAX_VALUE);
                states.addAll(page.states());
                next = page.next().map(next.get()::after);
            }
            client.print(LockList.of(states));
        }
    }

    @Command(
            name = "break-lock",
            description = {
                "Revokes a lock, semaphore or election by closing the sessions of its holders, which"
                        + " therefore also lose everything else that they hold.",
                "The next holder gets a larger fence immediately. A former holder learns of the loss at its"
                        + " next renewal, and may keep working until then."
            })
    @Covers(value = Scope.GROUP, sets = true)
    static final class Break extends Verb {
        @Parameters(paramLabel = "NAME", description = "The name of the lock.")
        private String name;

        @Option(
                names = "--fence",
                paramLabel = "N",
                description = "Revokes only from the holder with this fence, so that a retry does not affect the"
                        + " next holder.")
        private Long fence;

        @Override
        void run(ClientMain client) {
            checkName(name);
            client.routeBy(bytes(name));
            List<SessionList.Row> holders = SessionVerbs.find(client, bytes(name)).stream()
                    .filter(holder -> fence == null || holder.hasFence(fence))
                    .toList();
            if (holders.isEmpty()) {
                throw new Failure(
                        ClientExitCode.REFUSED,
                        name + " has no holder" + (fence == null ? "" : " with the fence " + fence),
                        Advice.run("locks shows the holders"));
            }
            SessionVerbs.close(client, holders.stream().map(SessionList.Row::id).toList());
            client.print(SessionTable.of(holders));
        }
    }

    /** The option {@code --ttl} of verbs that hold something. */
    static final class TimeToLive {
        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "How long other clients wait if this one is killed or disconnected; default: 10s.")
        private Duration time = Coordination.TIME_TO_LIVE;

        Duration get() {
            if (time.toSeconds() < 1) {
                throw Failure.usage(
                        "--ttl must be 1s or more", "shorter times would be over at each small disturbance");
            }
            return time;
        }
    }

    /** The option {@code --stop-timeout} of verbs that run a program. */
    static final class StopTimeout {
        @Option(
                names = "--stop-timeout",
                paramLabel = "TIME",
                converter = Durations.Waits.class,
                description = "Kills the program if it has not exited this long after SIGTERM; default: 1m after"
                        + " a signal to this client, 5s for processes that the program leaves behind.")
        private Duration time;

        Optional<Duration> get() {
            return Optional.ofNullable(time);
        }
    }

    /** Decodes the answer to a {@link LockQuery.Get}. */
    static LockState state(byte[] answer) {
        return decoded(() -> LockState.decode(answer));
    }

    /**
     * Decodes an answer.
     *
     * @throws Failure when the nodes do not have the state machine for locks
     */
    private static <T> T decoded(Decoding<T> decoding) {
        return Decoding.orThrow(
                decoding, invalid -> Failure.usage("the nodes of this cluster do not know locks", "upgrade all nodes"));
    }

    /** Returns the bytes of a query to the state machine for locks. */
    static byte[] addressed(LockQuery query) {
        return MachineAddress.put(CoordinationMachines.LOCKS, query.encode());
    }

    /**
     * Checks the name of a lock or an election.
     *
     * @throws Failure when it is empty, or longer than {@link LockCommand#MAX_NAME_BYTES}
     */
    static void checkName(String name) {
        if (name.isEmpty()) {
            throw Failure.usage("the name is empty", "give one, such as backup");
        }
        checkLength(name);
    }

    private static void checkLength(String name) {
        int length = Verb.bytes(name).length;
        if (length > LockCommand.MAX_NAME_BYTES) {
            throw Failure.usage(
                    "the name has " + length + " bytes; at most " + LockCommand.MAX_NAME_BYTES + " are allowed",
                    "use a shorter name; nothing was sent");
        }
    }

    /**
     * Returns the program for a verb.
     *
     * @param timeToLive of the session that holds the lock. When the lock is lost, the program is killed before this
     *     time is over, because another client can get the lock then
     */
    static GuardedProgram program(
            ClientMain client, List<String> command, Duration timeToLive, Optional<Duration> stopTimeout) {
        Duration certain = client.addresses().config().settings().certain(timeToLive);
        StopLimits limits =
                new StopLimits(stopTimeout, timeToLive.minus(certain).dividedBy(2));
        return new GuardedProgram(command, client.hasOwnInput(), limits, client.output()::remark);
    }
}
