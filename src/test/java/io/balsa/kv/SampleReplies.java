package io.balsa.kv;

/** Replies of the key-value machine for tests of other packages. */
public final class SampleReplies {
    private SampleReplies() {}

    public static byte[] of(KvReply.Changes changes) {
        return KvReply.ofChanges(changes).encode();
    }
}
