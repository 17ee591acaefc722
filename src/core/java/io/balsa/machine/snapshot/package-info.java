/** Decides when a snapshot is due (§7), and writes it while commands are applied. */
package io.balsa.machine.snapshot;
