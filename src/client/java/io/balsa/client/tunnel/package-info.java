/**
 * The tunnel: one WebSocket (RFC 6455) from a client to the HTTP port of any node, which passes the client's requests
 * on to the leader. Both ends use this package.
 *
 * <p>The client keeps its session and numbers its commands, and the node keeps nothing that outlives the connection. So
 * when a connection ends, the client sends its open requests again on the next one, to any node, and each command is
 * still applied once.
 *
 * <p>The payload of the WebSocket is a stream of {@link io.balsa.client.tunnel.Frame}s, wherever its messages begin and
 * end. {@code FrameCodec} has their format. {@link io.balsa.client.tunnel.Failover} decides which node a client uses,
 * and {@code TunnelSocket} is one connection.
 */
package io.balsa.client.tunnel;
