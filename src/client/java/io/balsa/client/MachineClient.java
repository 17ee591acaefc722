package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.MachineAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** What {@link BalsaClient#machine} returns: the client of one of several state machines. */
public final class MachineClient implements BalsaClient {
    private final Connection connection;
    private final String name;

    /** The session of the commands; empty for the one that the connection keeps. */
    private final Optional<KeptSession> session;

    MachineClient(Connection connection, String name, Optional<KeptSession> session) {
        this.connection = connection;
        this.name = MachineAddress.check(name);
        this.session = session;
    }

    @Override
    public CompletionStage<Applied> submit(byte[] command) {
        byte[] addressed = MachineAddress.put(name, command);
        return session.map(kept -> kept.submit(addressed).thenApply(this::known))
                .orElseGet(() -> request(runtime -> runtime.requestQueue().submit(addressed)));
    }

    /**
     * Applies a command at most once for this session and sequence; see {@link Connection#submit(long, long, byte[])}.
     */
    public CompletionStage<Applied> submit(long session, long sequence, byte[] command) {
        return request(runtime -> runtime.submit(session, sequence, MachineAddress.put(name, command)));
    }

    @Override
    public CompletionStage<Applied> read(byte[] query, Consistency consistency) {
        return request(runtime -> runtime.requestQueue().read(MachineAddress.put(name, query), consistency));
    }

    @Override
    public CompletionStage<Applied> read(byte[] query, Duration maxAge) {
        return request(
                runtime -> runtime.requestQueue().read(MachineAddress.put(name, query), Freshness.within(maxAge)));
    }

    @Override
    public CompletionStage<Applied> await(byte[] query, Duration wait) {
        return request(runtime -> runtime.await(MachineAddress.put(name, query), wait));
    }

    /** Does {@link #await} with the weaker promises of {@link Transport#follow}. */
    @InternalApi
    public CompletionStage<Applied> follow(byte[] query, Duration wait) {
        byte[] addressed = MachineAddress.put(name, query);
        return request(
                runtime -> runtime.sendHarmless(answer -> runtime.transport().follow(addressed, wait, answer)));
    }

    @Override
    public LogSubscription subscribe(long from) {
        return LogSubscription.open(connection, from, Optional.of(name));
    }

    @Override
    public MachineClient machine(String other) {
        return new MachineClient(connection, other, session);
    }

    /** Returns the name of the machine. */
    @InternalApi
    public String name() {
        return name;
    }

    @Override
    public Connection connection() {
        return connection;
    }

    private CompletionStage<Applied> request(Function<ConnectionRuntime, CompletionStage<Applied>> request) {
        return connection
                .callbacks()
                .begin(() -> request.apply(connection.runtime()).thenApply(this::known));
    }

    private Applied known(Applied answer) {
        if (MachineAddress.isUnknown(answer.reply())) {
            throw new RefusedException(
                    Outcome.Refusal.UNSUPPORTED,
                    "the nodes have no state machine called \"" + name
                            + "\"; raft.machines or NamedMachines adds it where they are started");
        }
        return answer;
    }

    @InternalApi
    @Override
    public BalsaClient bypassingCallbacks() {
        return connection.runtime().direct().machine(name);
    }
}
