/**
 * How servers with empty folders become one cluster.
 *
 * <p>{@link io.balsa.role.discovery.Founding} restricts the first election, so that no second cluster is founded. Later
 * nodes of {@code raft.discovery} ask in their greetings to join ({@link io.balsa.role.discovery.Joining}), and the
 * leader answers with ordinary changes of members ({@link io.balsa.role.discovery.JoinRequests}).
 */
package io.balsa.role.discovery;
