/**
 * The sessions of clients, which are part of the replicated state. {@code Sessions} makes commands exactly once (§8),
 * and {@code SessionLimits} decides which sessions and replies must go when there are too many. Every decision here
 * depends only on the log, so it is the same on all servers.
 */
package io.balsa.machine.session;
