package io.balsa.kv;

/** Encodes replies as the key-value machine does, for the tests of its clients. */
public final class EncodedReplies {
    private EncodedReplies() {}

    public static byte[] of(KvReply.Changes page) {
        return KvReply.ofChanges(page).encode();
    }
}
