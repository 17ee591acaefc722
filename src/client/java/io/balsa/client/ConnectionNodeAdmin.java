package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Sends the requests of a {@link NodeAdmin} through the transport of a connection.
 * @param shard the group to ask in place of the connection's own */
record ConnectionNodeAdmin(Connection connection, Optional<String> shard) implements NodeAdmin {
    ConnectionNodeAdmin(Connection connection) {
        this(connection, Optional.empty());
    }

    @Override
    public NodeAdmin ofShard(String group) {
        return new ConnectionNodeAdmin(connection, Optional.of(group));
    }

    @Override
    public <T extends AdminReply> CompletionStage<T> ask(String address, AdminQuestion question, Class<T> kind) {
        String node = PeerAddress.checked(address);
        AdminQuestion addressed = shard.isPresent() ? new AdminQuestion.OfGroup(shard.get(), question) : question;
        ConnectionRuntime runtime = connection.runtime();
        Consumer<OutcomeFuture<T>> send =
                answer -> runtime.transport().ask(node, addressed, expecting(kind, node, answer));
        return connection
                .callbacks()
                .begin(() -> question.isRepeatable() ? runtime.sendHarmless(send) : runtime.sendChange(send));
    }

    /** Passes an outcome on, unless the node has answered with another kind of reply. */
    private static <T extends AdminReply> Consumer<Outcome<AdminReply>> expecting(
            Class<T> kind, String node, Consumer<? super Outcome<T>> answer) {
        return outcome -> {
            if (outcome instanceof Outcome.Refused<AdminReply> refused) {
                answer.accept(new Outcome.Refused<>(refused.refusal(), refused.reason()));
            } else if (outcome instanceof Outcome.Unavailable<AdminReply> unavailable) {
                answer.accept(new Outcome.Unavailable<>(unavailable.reason()));
            } else if (outcome instanceof Outcome.Unknown<AdminReply> unknown) {
                answer.accept(new Outcome.Unknown<>(unknown.reason()));
            } else if (outcome instanceof Outcome.Done<AdminReply> done && kind.isInstance(done.value())) {
                answer.accept(new Outcome.Done<>(kind.cast(done.value())));
            } else {
                answer.accept(new Outcome.Unavailable<>(node + " sent an unexpected answer"));
            }
        };
    }
}
