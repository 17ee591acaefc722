/**
 * {@link SimDisk} is a data folder in memory, of which a power cut leaves only what was synced for certain. {@link
 * SimEngine} stands in for RocksDB. Neither needs the rest of the simulator, so tests of single classes use them too.
 */
package io.balsa.sim.disk;
