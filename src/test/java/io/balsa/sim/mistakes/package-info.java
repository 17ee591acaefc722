/**
 * In a {@link MistakeRun} an {@link ErringOperator} empties folders, sets them back, recovers and restores, so that one
 * cluster id has several histories. In the end {@link Repair} does what the manual says, and one cluster must serve.
 *
 * <p>Index and term no longer identify an entry here, so the checks of the other runs do not apply. These checks keep
 * every entry with its bytes in one {@link EntryTree}, and know of each {@link Folder} which path of that tree it
 * holds. They give each founding and each forced entry a {@link Beginning} of their own, and never read the ids and
 * marks that the servers keep. {@link HistoryChecks} has the rules for logs and states, and the one exception to them;
 * {@link HearingChecks} has those for a server that has heard of another history.
 */
package io.balsa.sim.mistakes;
