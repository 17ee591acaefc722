/**
 * Programs that use Balsa in a process in which everything else goes wrong; {@code HostileHostIT} starts it.
 *
 * <p>{@link io.balsa.it.hostile.HostileHost} plays the faults, {@code Program} is one program with its node, {@code
 * Holding}, {@code Candidate} and {@code Writing} are what its threads do, and {@code Ledger} has the checks. The seed
 * decides what each thread does; the machine decides how they interleave.
 */
package io.balsa.it.hostile;
