package io.balsa.client.bundle;

import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Client;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import java.util.Arrays;
import java.util.List;

/** The clients that wait for one answer of a server. */
sealed interface Recipients {
    /** Gives each client its part, with its own request number. Drops an answer that does not fit the request. */
    void deliver(Object answer);

    /** A client's request, with the number of its commands. */
    record Share(Client client, long request, int count) {}

    /** The clients of a bundle, in the order of its {@code count} commands. */
    record OfCommands(List<Share> shares, int count) implements Recipients {
        @Override
        public void deliver(Object answer) {
            if (answer instanceof ClientReply.Submitted all && fits(all)) {
                divide(all);
            } else if (answer instanceof ClientReply.Rejected rejected) {
                for (Share share : shares) {
                    share.client()
                            .answer(new ClientReply.Rejected(share.request(), rejected.reason(), rejected.leader()));
                }
            }
        }

        private boolean fits(ClientReply.Submitted all) {
            return all.statuses().length == count && all.indexes().length == count && all.replies().length == count;
        }

        private void divide(ClientReply.Submitted all) {
            int from = 0;
            for (Share share : shares) {
                int to = from + share.count();
                share.client()
                        .answer(new ClientReply.Submitted(
                                share.request(),
                                Arrays.copyOfRange(all.statuses(), from, to),
                                Arrays.copyOfRange(all.indexes(), from, to),
                                Arrays.copyOfRange(all.replies(), from, to)));
                from = to;
            }
        }
    }

    /** Clients that have asked the same server for its status. */
    record OfStatus(List<AdminRequest.GetStatus> questions) implements Recipients {
        @Override
        public void deliver(Object answer) {
            for (AdminRequest.GetStatus question : questions) {
                if (answer instanceof AdminReply.Status status) {
                    question.replyTo().tell(renumbered(status, question.request()));
                } else if (answer instanceof AdminReply.Foreign other) {
                    question.replyTo().tell(new AdminReply.Foreign(question.request(), other.cluster(), other.group()));
                }
            }
        }

        private static AdminReply.Status renumbered(AdminReply.Status status, long request) {
            return new AdminReply.Status(
                    request,
                    status.cluster(),
                    status.group(),
                    status.node(),
                    status.role(),
                    status.term(),
                    status.votedFor(),
                    status.leader(),
                    status.quorum(),
                    status.last(),
                    status.durable(),
                    status.commitIndex(),
                    status.applied(),
                    status.firstIndex(),
                    status.snapshotIndex(),
                    status.storage(),
                    status.peers(),
                    status.formats());
        }
    }
}
