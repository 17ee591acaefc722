/**
 * Limits for the port by which nodes and clients communicate, and the care of their connections.
 *
 * <p>Pekko checks the length of incoming frames only since 1.7.1, and does not limit the number of connections, so any
 * process that reaches the port could use up the memory of a node. This package checks the data before Pekko's streams
 * receive it. It depends on their internals, through {@code platform.PekkoInternals}, so {@link
 * io.balsa.transport.PeerPortCheck} tests them at every start.
 *
 * <p>{@link io.balsa.transport.StreamMailbox} gives Artery's actors a mailbox that passes incoming bytes to
 * {@code PeerPort}, which closes connections that send invalid frames or exceed a limit. It also removes repeated log
 * messages of Artery.
 *
 * <p>{@code LinkWatch} replaces dead connections, forgets dead processes and lifts quarantines. {@code LinkHealth}
 * and {@code NameCheck} decide when, and {@code Associations} does it.
 *
 * <p>Begin with {@code PeerPort} for the limits, and {@code FrameReader} for the format.
 */
package io.balsa.transport;
