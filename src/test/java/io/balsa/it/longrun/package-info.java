/**
 * The long run: five real nodes with all kinds of clients, faults and operations at once, for hours.
 *
 * <pre>
 * LongRunIT      starts LongRun as a process with a network and mounts of its own, which end with it
 * LongRun        the beginning, the end, and the report
 * Rounds         chooses faults and victims from the seed; Injection begins and ends each Fault
 * FiveNodes      the processes, with their namespaces, disks, certificates and versions
 * Operator       changes members and the leader, and moves shards; Backups saves and restores
 * OldReplicas    the folders that shards leave behind
 * Mistakes       empty folders, old copies and a needless recovery, each with its way back
 * Clients        the connections, each with its Workers
 * History        writes each operation to a file, and passes it to the checks in io.balsa.history
 * Resources      samples heap, threads, files and disk
 * Vigil          all waiting, during which the checks run
 * </pre>
 *
 * <p>Only the workers have threads of their own. The seed repeats the kinds of faults and their order, but not what the
 * threads and the nodes make of them.
 */
package io.balsa.it.longrun;
