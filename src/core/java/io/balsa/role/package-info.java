/**
 * The Raft server: one actor, {@link io.balsa.role.RaftNode}, whose behavior is the server's present role.
 *
 * <pre>
 *              election timeout             majority agrees              majority votes
 *   Follower ------------------ PreCandidate --------------- Candidate ---------------- Leader
 *
 *   Follower       replicates the leader's log and votes (§5.2, §5.3)
 *   PreCandidate   asks whether it could win an election, without raising its term (thesis §9.6)
 *   Candidate      has raised its term and asks for votes (§5.2); asks for pre-votes again when no server wins in time
 *   Leader         replicates, commits, answers reads and changes the members (§5.3, §5.4, §6, §8)
 * </pre>
 *
 * <p>Every role becomes a follower when it hears of a newer term (decision 12 has the exceptions). A candidate also
 * does when it has lost the election, and a leader when it hears no majority for about an election timeout, is no
 * longer a voter, or is made ineligible by its replica (see below). A follower becomes a candidate directly when the
 * leader asks it to take over (thesis §3.10).
 *
 * <p>A role is a table of messages and their handlers. The rules for all roles, such as the one on newer terms (§5.1),
 * stand in {@code Role}. What belongs to one role, such as a leader's {@code Progress} for each follower, is dropped
 * with it. What a server keeps is in {@code Node}: term and vote, log, commit index, clock and links.
 *
 * <p>The roles hold Raft, and consult four additions, which {@code Server} puts together:
 *
 * <ul>
 * <li>{@code discovery.Founding} says whether the cluster is still being bootstrapped.
 * <li>The package {@code history} says whether a peer's log belongs to another history (decision 58).
 * <li>{@code admission.Vouching} says whether pulses replace the heartbeats of an idle shard (decision 67).
 * <li>{@code state.Replica} says whether this server may lead or answer, and what a leader should append. Behind it,
 *     the package {@code replica} checks that the state is sound, how large it may grow, and which code may apply it.
 * </ul>
 *
 * <p>The sub-packages do the work that the roles decide on. Each uses only those that are listed after it:
 *
 * <pre>
 * admin         answers to operators
 * admission     which peers are listened to, and the greetings
 * election      when to campaign, the votes, stepping down and handing over
 * read          linearizable, lease and stale reads
 * command       which commands a leader takes
 * membership    changes of members
 * replication   entries and snapshots for followers, and what a quorum has
 * state         Node, the state of Figure 2
 * history, peer, observer, log, lease, time: the parts of a Node
 * </pre>
 *
 * <p>These invariants hold, and these classes check or ensure them:
 *
 * <pre>
 * one leader in each term                  Role#grantsVote: one vote in each term, on disk before it is sent
 * a leader has all committed entries       Role#grantsVote compares the logs (§5.4.1); Leader#advanceCommit commits
 *                                          only together with an entry of its own term (§5.4.2)
 * logs with a common entry agree up to it  Follower checks the preceding entry and deletes only what conflicts (§5.3)
 * committed entries never change           RaftLog refuses to truncate them; CommitQueue never lowers the commit index
 * only synced entries are acknowledged     Follower#matchIndex; Followers#replicatedIndex, for the leader's own disk
 * a read sees all that was committed       LeaderReads, FollowerReads; with a lease LeaderLease, which relies on
 * before it                                the promises in VoterLease (thesis §6.4)
 * one change of members at a time          Reconfiguration; MembershipChange finds the steps (§6)
 * a voter that has lost data does not      PeerAdmission, by the id of its data folder; Followers#isTrusted, by what
 * count                                    it had acknowledged
 * no server follows another history        HistoryAdmission; the package-info of history has the reasons
 * </pre>
 *
 * <p>Some caveats:
 *
 * <ul>
 * <li>Term and vote are written synchronously, so an election waits for the disk. The journal's actor writes the
 *     entries, so the log in memory may be ahead of the disk.
 * <li>Safety does not depend on clocks, with two exceptions: lease reads, and stale reads with a maximum age. They
 *     assume that the servers' monotonic clocks differ in speed by no more than the configured limit.
 * <li>A violated invariant fails the actor. Its process must then end, and the server recovers from its disk.
 * </ul>
 *
 * <p>Begin with {@code Role#createReceive}, then read the four roles in the order above. {@code Replication} and
 * {@code Progress} show how a leader brings its followers up to date.
 */
package io.balsa.role;
