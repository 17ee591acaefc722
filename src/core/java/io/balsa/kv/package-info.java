/**
 * The key-value store that a node replicates if it is given no other state machine, and the encoding of its commands.
 *
 * <p>Start at {@link io.balsa.kv.KeyValueMachine}. {@code KvCommand.Kind} and {@code KvQuery.Kind} list the operations.
 * {@code KvCommands} applies the commands, and {@code KvQueries} answers the queries. Both use a {@code KvState}, which
 * has three parts: {@code Store} holds the pairs, {@code Expiries} says when some of them will be removed, and {@code
 * ChangeLog} holds the newest changes, for clients that wait for them.
 */
package io.balsa.kv;
