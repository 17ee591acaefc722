/**
 * The key-value store that a node replicates if it is given no other state machine, and the encoding of its commands.
 *
 * <p>Start at {@link io.balsa.kv.KeyValueMachine}. {@code KvCommand.Kind} and {@code KvQuery.Kind} list the operations.
 * {@code KvCommands} applies the commands, and {@code KvQueries} answers the queries. Both use a {@code KvState}, which
 * has three parts: {@code Store} holds the pairs, {@code Expiries} says when some of them will be removed, and {@code
 * ChangeLog} holds the newest changes, for clients that wait for them.
 *
 * <p>A new operation needs a rule of an unreleased format level in {@code KvCommand}, and its size in {@code KvGrowth}.
 * Until the log has that level, the operation must get the same reply as from a node that does not know it, even when
 * the state is full.
 */
package io.balsa.kv;
