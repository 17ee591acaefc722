/**
 * The requests that Balsa itself sends to a typed machine, and their replies: those of the readers of events, and those
 * that wait for a stashed command. They travel as ordinary commands and queries, so both transports, sessions and
 * backups carry them unchanged. Logs and snapshots keep these bytes, so they must not change.
 *
 * <p>Each name has a point, which the name of a record cannot have. A machine that knows no such request refuses it as
 * it refuses any unknown one.
 */
package io.balsa.typed.protocol;
