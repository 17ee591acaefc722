/**
 * The keys and certificates of a node or a client.
 *
 * <ul>
 *   <li>{@link io.balsa.tls.keys.KeyFiles} reads and checks the files. {@code OwnKey} and {@code Authorities} take them
 *       from {@code PemFile} or {@code Pkcs12}, whichever the content is, and {@code CertificateCheck} says why others
 *       would refuse the certificate.
 *   <li>{@link io.balsa.tls.keys.SharedSecret} is another source of the same keys: {@code SecretAuthority} derives an
 *       authority from it, with which each process signs its own certificate.
 *   <li>{@link io.balsa.tls.keys.KnownKeys} tells a slip in a file of secrets or tokens from a new key.
 *   <li>{@link io.balsa.tls.keys.CertificateIdentity} is the owner of a certificate or token.
 * </ul>
 */
package io.balsa.tls.keys;
