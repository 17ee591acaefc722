package io.balsa.sim.machine;

import io.balsa.Consistency;
import io.balsa.client.delivery.Freshness;
import io.balsa.sim.machine.MachineSimulation.FollowUp;
import io.balsa.sim.machine.MachineSimulation.Generator;
import io.balsa.sim.replay.Requests;
import io.balsa.sim.replay.Step;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.typed.Command;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A program that sends what the user's generators return through the production client. Now and then it closes its
 * session or crashes, and begins again with another one. For a machine with effects it does that more often, and half
 * of its processes have sessions that expire within a second.
 */
final class GeneratedLoad {
    private static final int MAX_REQUESTS = 6;
    private static final int LONGEST_PAUSE_MILLIS = 200;
    private static final int MEAN_BURSTS_OF_A_PROCESS = 20;
    private static final int MEAN_BURSTS_WITH_EFFECTS = 8;
    private static final List<Freshness> LINEARIZABLE = List.of(
            Freshness.of(Consistency.LINEARIZABLE), Freshness.linearizableAnywhere(), Freshness.of(Consistency.LEASE));

    private final String name;
    private final RecordedClient.Context context;
    private final Requests requests;
    private final List<Generator> commands;
    private final List<Generator> queries;
    private final List<FollowUp<?, ?>> followUps;
    private final EventCounts counts;
    private final SplittableRandom random;
    private Sender current;
    private int starts;
    private boolean closed;

    GeneratedLoad(String name, RecordedClient.Context context, MachineSimulation.Plan plan, EventCounts counts) {
        this.name = name;
        this.context = context;
        this.requests = context.requests();
        this.commands =
                plan.generators().stream().filter(Generator::makesCommands).toList();
        this.queries =
                plan.generators().stream().filter(each -> !each.makesCommands()).toList();
        this.followUps = plan.followUps();
        this.counts = counts;
        this.random = context.environment().random().split();
        this.current = new Sender();
        scheduleNext();
    }

    /** One process, with the requests that it waits for. */
    private final class Sender {
        private final RecordedClient process = new RecordedClient(name + "-" + ++starts, context, this::chooseSession);
        private final Waiters waiters = new Waiters(process, random);

        /** A command that is stashed no longer counts. */
        private int open;

        private void chooseSession(RecordedClient started) {
            if (requests.declareEffects() && random.nextBoolean()) {
                started.useShortSessions(Duration.ofMillis(random.nextInt(200, 1000)));
            }
        }

        void sendGenerated() {
            List<Generator> generators = queries.isEmpty() || random.nextInt(4) > 0 ? commands : queries;
            Generator generator = generators.get(random.nextInt(generators.size()));
            Object request = generator.next(random.split());
            if (generator.makesCommands()) {
                submit(generator.machine(), request);
                return;
            }
            byte[] query = requests.encode(Step.Kind.QUERY, requests.sectionOf(generator.machine()), request);
            open++;
            Freshness freshness = LINEARIZABLE.get(random.nextInt(LINEARIZABLE.size()));
            process.when(process.read(generator.machine(), query, freshness), (answer, failure) -> open--);
        }

        private void submit(String machine, Object command) {
            byte[] bytes = requests.encode(Step.Kind.COMMAND, requests.sectionOf(machine), command);
            open++;
            Consumer<byte[]> onLast = reply -> onReply(machine, command, reply);
            process.when(process.submit(machine, bytes), (first, failure) -> {
                open--;
                if (failure == null) {
                    requests.ticketIn(requests.sectionOf(machine), first.reply())
                            .ifPresentOrElse(
                                    ticket -> waiters.follow(machine, ticket, first, onLast),
                                    () -> onLast.accept(first.reply()));
                }
            });
        }

        private void onReply(String machine, Object command, byte[] reply) {
            for (FollowUp<?, ?> followUp : followUps) {
                if (followUp.type().isInstance(command)) {
                    process.later(
                            random.nextInt(LONGEST_PAUSE_MILLIS), () -> follow(followUp, machine, command, reply));
                }
            }
        }

        /** Commands that lead to each other would multiply without the limit. */
        private <R, C extends Command<R>> void follow(
                FollowUp<C, R> followUp, String machine, Object answered, byte[] reply) {
            String section = requests.sectionOf(machine);
            if (closed || open >= 2 * MAX_REQUESTS || requests.isUnreadable(section, reply)) {
                return;
            }
            C command = followUp.type().cast(answered);
            Optional<?> next = followUp.next(command, requests.decodeReply(section, command, reply), random.split());
            if (next.isPresent()) {
                counts.add(followUp.count(), 1);
                submit(machine, next.get());
            }
        }
    }

    /** Begins no more requests, and cancels those that are stashed. */
    void close() {
        closed = true;
        current.waiters.close();
    }

    boolean isIdle() {
        return current.open == 0 && current.waiters.isIdle();
    }

    private void scheduleNext() {
        long pause = Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)).toNanos();
        context.environment().runtime().after(pause, this::next);
    }

    private void next() {
        if (closed) {
            return;
        }
        if (current.process.hasStarted() && current.open < MAX_REQUESTS) {
            for (int left = random.nextInt(MAX_REQUESTS); left >= 0; left--) {
                current.sendGenerated();
            }
            if (random.nextInt(requests.declareEffects() ? MEAN_BURSTS_WITH_EFFECTS : MEAN_BURSTS_OF_A_PROCESS) == 0) {
                replaceProcess();
            }
        }
        scheduleNext();
    }

    private void replaceProcess() {
        RecordedClient ending = current.process;
        current = new Sender();
        if (random.nextBoolean()) {
            ending.kill();
        } else {
            ending.leave();
        }
    }
}
