/**
 * What a server keeps when its role changes. {@link io.balsa.role.state.Node} is the state of Figure 2, and {@link
 * io.balsa.role.state.Replica} is all that Raft knows of the state machine's health.
 */
package io.balsa.role.state;
