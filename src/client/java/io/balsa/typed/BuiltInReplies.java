package io.balsa.typed;

import io.balsa.kv.KvReply;
import io.balsa.lock.protocol.LockReply;
import java.util.Arrays;

/** Recognizes what the built-in state machines reply to a typed request, with which they do nothing. */
final class BuiltInReplies {
    private static final byte[] OF_KEY_VALUES = new KvReply(KvReply.Status.MALFORMED, new byte[0]).encode();
    private static final byte[] OF_LOCKS = new LockReply(LockReply.Status.MALFORMED, 0, 0).encode();

    private BuiltInReplies() {}

    static boolean isMalformed(byte[] reply) {
        return Arrays.equals(reply, OF_KEY_VALUES) || Arrays.equals(reply, OF_LOCKS);
    }
}
