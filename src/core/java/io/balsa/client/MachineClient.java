package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Outcome;
import io.balsa.protocol.MachineAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The client of one of several state machines in a group; see {@link io.balsa.machine.NamedMachines}. Its stages fail
 * as those of a {@link Connection} do, and with a {@link RefusedException} when the nodes have no machine of this name
 * or some of them are too old to have named machines.
 */
public final class MachineClient {
    private final Connection connection;
    private final String name;

    MachineClient(Connection connection, String name) {
        this.connection = connection;
        this.name = MachineAddress.check(name);
    }

    /** Applies a command exactly once. */
    public CompletionStage<Applied> submit(byte[] command) {
        return request(
                direct -> direct.submit(MachineAddress.put(name, command)).thenApply(this::known));
    }

    /**
     * Applies a command at most once for this session and sequence; see {@link Connection#submit(long, long, byte[])}.
     */
    public CompletionStage<Applied> submit(long session, long sequence, byte[] command) {
        return request(direct -> direct.submit(session, sequence, MachineAddress.put(name, command))
                .thenApply(this::known));
    }

    /** Queries the machine. */
    public CompletionStage<byte[]> query(byte[] query, Consistency consistency) {
        return request(direct -> direct.query(MachineAddress.put(name, query), consistency)
                .thenApply(answer -> known(new Applied(0, answer)).reply()));
    }

    /** Queries the machine, and waits for the change that the query names; see {@link Connection#await}. */
    public CompletionStage<Applied> await(byte[] query, Duration wait) {
        return request(
                direct -> direct.await(MachineAddress.put(name, query), wait).thenApply(this::known));
    }

    private <T> CompletionStage<T> request(Function<Connection, CompletionStage<T>> request) {
        Connection direct = connection.direct();
        return connection.request(() -> direct.requireNamedMachines().thenCompose(supported -> request.apply(direct)));
    }

    private Applied known(Applied answer) {
        if (MachineAddress.isUnknown(answer.reply())) {
            throw unknown(name);
        }
        return answer;
    }

    static RefusedException unknown(String name) {
        return new RefusedException(
                Outcome.Refusal.UNSUPPORTED,
                "the nodes have no state machine called \"" + name
                        + "\"; NamedMachines adds it where they are started");
    }
}
