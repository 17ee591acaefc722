/**
 * Starts the actor systems that Balsa creates itself: for an embedded node, a client, or the process of a node.
 *
 * <p>{@code NetworkSettings} finds the addresses at which the system listens and is reached on this host, and {@code
 * ActorSystemStarter} starts it.
 */
package io.balsa.startup;
