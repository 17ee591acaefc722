/**
 * TLS between nodes, and between nodes and clients, and the files with keys and tokens.
 *
 * <ul>
 *   <li>{@link io.balsa.tls.ArteryTls} creates the TLS engines for Artery, and accepts or rejects certificates.
 *   <li>{@link io.balsa.tls.Credentials} has the keys and authorities, and reads changed files again.
 *   <li>{@link io.balsa.tls.CredentialFiles} shares the files of a node, and {@link io.balsa.tls.CredentialAlarms}
 *       tells of those that expire or are refused.
 *   <li>{@link io.balsa.tls.TokenFile} reads tokens, and {@link io.balsa.tls.keys} reads keys and secrets.
 *   <li>{@link io.balsa.tls.AdmittedConnections} closes the connections of a secret that was removed.
 *   <li>{@code PendingHandshakes} limits connections that have not authenticated.
 *   <li>{@link io.balsa.tls.VerifiedAddresses} records which node has presented its certificate at which address.
 * </ul>
 *
 * <p>A certificate proves the owner of a connection, but not the sender of a single message: Artery does not tell by
 * which connection a message came. So each node gets a token from its peers, on a connection to an address where its
 * certificate was verified ({@link io.balsa.tls.AuthenticatedLink}). It must send the token with its messages, as the
 * field {@code pass}, which {@code PeerAdmission} checks. {@code src/site/markdown/security.md} explains how to
 * use TLS.
 */
package io.balsa.tls;
