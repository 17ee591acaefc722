/**
 * The applier's part in keeping the replicas equal. {@code Digester} hashes the state, so that members can compare it.
 * {@code PoisonCommands} gets a server past a command that its state machine fails on.
 */
package io.balsa.machine.replica;
