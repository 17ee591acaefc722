/**
 * The log in memory (§5.3), and the way of committed entries to the state machine.
 */
package io.balsa.role.log;
