/**
 * Connections and their limits. {@code HttpPort} makes a stream of each connection that {@code Acceptor} takes: from
 * {@code SocketStage}, which has the bytes, to {@code ConnectionStage}, which has the requests. Each connection has a
 * slot in the {@code ConnectionTable}.
 */
package io.balsa.http.socket;
