/**
 * The encoding of the built-in state machines. {@code SnapshotOutput} and {@code SnapshotInput} are for snapshots.
 * {@code model.ByteWriter} and {@code model.ByteReader} are for commands, queries, replies and the tunnel's frames.
 *
 * <p>A command or query begins with two bytes: the version of the format, and its kind. Numbers are big endian. Bytes
 * follow an int with their length, where -1 means none; the last part of a message needs no length. A text is the bytes
 * of its UTF-8. A list is an int with its size, then its elements.
 *
 * <p>Logs and sessions keep these bytes, so none of this may change.
 */
package io.balsa.machine.codec;
