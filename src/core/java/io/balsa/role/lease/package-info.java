/**
 * The parts that rely on the speed of clocks (thesis §6.4.1): the leader's lease, the voter's promise on which the
 * lease rests, and the age of a server's state. None of them is an actor.
 */
package io.balsa.role.lease;
