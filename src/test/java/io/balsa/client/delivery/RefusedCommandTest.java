package io.balsa.client.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The session keeps a refusal, so it is definite also for a command that was sent before without an answer. */
final class RefusedCommandTest implements CommandBatch.Origin {
    private final List<Outcome<Applied>> outcomes = new ArrayList<>();
    private final List<Call> again = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void aRefusalIsFinalAndNamesTheWayOut(RefusedCommand.Cause cause) {
        byte[][] replies = {new RefusedCommand(cause, 2, 1).encode()};
        ClientReply reply = new ClientReply.Submitted(1, new Status[] {Status.SETTLED}, new long[] {7}, replies);
        List<Call> calls = List.of(new Call(Call.Kind.COMMAND, new byte[1], 0, outcomes::add));

        for (PendingRequest request : List.of(
                CommandBatch.of(new ClientSession(1, 10), calls, this),
                new SingleRequest<>(0, SingleRequest.submit(1, 1, new byte[1]), outcomes::add))) {
            request.markDoubtful();
            request.answered(reply);
        }

        assertThat(again).isEmpty();
        assertThat(outcomes)
                .hasSize(2)
                .allMatch(outcome -> outcome instanceof Outcome.Refused<Applied> refused
                        && refused.refusal().name().equals(cause.name())
                        && refused.reason().endsWith(cause.nextStep()));
    }

    @Override
    public void expired(ClientSession session) {}

    @Override
    public void sendAgain(List<Call> calls) {
        again.addAll(calls);
    }

    @Override
    public void resend(CommandBatch rest) {
        throw new AssertionError("no command is beyond the window");
    }

    @Override
    public void release(long bytes) {}
}
