/**
 * The applier's side of the state on disk, which is in the package {@code store}. {@code StoreHost} gives the machines
 * their keys and watches the disk's room, {@code StoreCompaction} drives a purge, and {@code StoreFileCheck} looks for
 * damage.
 */
package io.balsa.machine.disk;
