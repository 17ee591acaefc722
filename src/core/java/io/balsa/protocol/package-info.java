/**
 * The messages of a cluster. Everything that a server can receive is a {@link io.balsa.protocol.RaftMessage}:
 *
 * <pre>
 * Rpc             between servers, with a term: AppendEntries, RequestVote and InstallSnapshot of the paper; PreVote
 *                 (thesis §9.6), TimeoutNow (§3.10) and ReadIndex (§6.4) of the thesis
 * Hello           between servers, without a term: keeps connections open and finds configuration mistakes
 * ClientRequest   commands, queries, sessions and subscriptions; answered by reply.ClientReply
 * AdminRequest    status, log, snapshots, transfer of leadership, members; answered by reply.AdminReply
 * Local           from the server's own timers and actors; never sent to another process
 * </pre>
 *
 * <p>The other messages are {@link io.balsa.protocol.Subscription}, between a server and a subscriber, and
 * {@link io.balsa.protocol.LogRead}, between a server and the actor that reads its files.
 *
 * <p>These rules hold:
 *
 * <ul>
 *   <li>A server accepts only messages that are meant for it: {@link io.balsa.model.Sender} and
 *       {@link io.balsa.protocol.Target} name the cluster and the group, {@code Sender} also the receiver.
 *   <li>Messages may be lost, delayed and reordered, and senders repeat them. So a response names the term and the
 *       subject of its request, such as the preceding entry, and an answer to a client the number of its request.
 *   <li>Every request of a client is answered, if only by a {@link io.balsa.protocol.reply.ClientReply.Rejected}.
 *   <li>Large messages use a connection of their own, so that heartbeats never wait behind them:
 *       {@link io.balsa.protocol.link.Link#bulk}.
 * </ul>
 *
 * <p>Artery carries them as CBOR, written by Jackson; {@code balsa-pekko.conf} has the bindings.
 *
 * <p>The names of these records and of their components are the format on the wire. Servers of different versions
 * exchange them during an upgrade, so no name may change, and a new component must be an {@code Optional} at the end,
 * with a defined meaning when an older sender leaves it out.
 *
 * <p>Begin with {@link io.balsa.protocol.AppendEntries}, which differs from Figure 2 mainly in three ways: entries are
 * sent as encoded blocks, rounds confirm the leader for reads, and a refusal contains a hint where the logs may agree.
 */
package io.balsa.protocol;
