/**
 * The node's end of the tunnel of a Java client; {@link io.balsa.client.tunnel} explains the protocol.
 * {@code TunnelRoutes} opens a {@code Tunnel}, and {@code TunnelStage} hands it the bytes of the connection. The tunnel
 * asks {@code TunnelAccess} and {@code TunnelMemory} before it passes a request to {@code TunnelRequests}, whose
 * answers wait in the {@code TunnelOutbox}. The watches of all tunnels meet in {@code SharedQueries}.
 */
package io.balsa.http.tunnel;
