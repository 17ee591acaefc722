/**
 * A server's timers, its election timeout (§5.2, §5.6), the pace of its periodic work, and the time that a leader
 * writes into entries.
 */
package io.balsa.role.time;
