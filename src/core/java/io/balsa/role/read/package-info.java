/**
 * Reads that must see what was committed before them (§8, thesis §6.4), on a leader and on a follower.
 */
package io.balsa.role.read;
