package io.balsa.model;

import io.balsa.InternalApi;
import java.util.List;

/**
 * The shared secrets of a node, for a comparison with those of the others. A secret stands here as the public id of its
 * authority, which the node also logs.
 *
 * @param signer the first secret of its file
 * @param accepted all secrets of its file, sorted
 * @param dialled the processes that it has recently opened a connection to, with or without success
 */
@InternalApi
public record SecretReport(String signer, List<String> accepted, List<Dialled> dialled) {
    /**
     * @param address host and port; an IPv6 address has no brackets
     * @param signer the secret that has signed the certificate of that process
     */
    public record Dialled(String address, String signer) {}
}
