/**
 * Which history a server's log belongs to, and which peers have another one.
 *
 * <p>Raft assumes one beginning and servers that never forget. Operators break both: they start a majority on empty
 * folders or on old copies, run {@code recover}, and restore backups. Then two logs can have different entries under
 * the same index and term, and a leader can lack committed entries. Raft itself would overwrite them. So each message
 * has a {@link io.balsa.model.HistoryTag}, and a server compares three things before Raft sees the message:
 *
 * <pre>
 * the id      of the {@link io.balsa.model.History}, which tells logs of different beginnings apart
 * the nonces  in the {@link io.balsa.model.Lineage}, which tell two leaders of one term apart
 * the terms   of the entries that it knows as committed, which it remembers over a restart
 * </pre>
 *
 * <p>A server refuses all messages of a peer that differs. It keeps its folder, stays up, and raises an alarm. Nothing
 * about the peer is saved, because the comparison gives the same result after a restart.
 *
 * <p>A follower takes history and lineage from its leader, and saves them before it stores any of that leader's
 * entries. So a new id is with a majority, and with every later leader, as soon as one entry is committed under it.
 * Only then is it settled: a founding whose leader fails at once does not keep the others from founding again.
 *
 * <p>A node also passes requests on, for HTTP and for the program that embeds it. Its client names the node's newest
 * committed entry in each request, and {@code admission.ClientAdmission} at the receiver makes the same comparison.
 *
 * <p>A log that a release before 1.1.0 has written or shared has no id that counts until its next leader gives it one.
 *
 * <p>Two caveats remain. When voters have forgotten, a server that has a committed entry and does not know it cannot
 * tell their new leader from a rightful one. It knows from the next message of its leader on, and saves that within a
 * second. And a lineage has a limited length, so it does not show what has parted before its first term.
 *
 * <p>{@link io.balsa.role.history.OwnHistory} is this server's side, {@link io.balsa.role.history.OtherHistories} what
 * it has found of its peers, and {@code admission.HistoryAdmission} applies both to each message.
 */
package io.balsa.role.history;
