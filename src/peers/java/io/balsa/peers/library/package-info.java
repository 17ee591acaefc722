/** Raft libraries under a load from the leader's own process. Their state machines do nothing. */
package io.balsa.peers.library;
