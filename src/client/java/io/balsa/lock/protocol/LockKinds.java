package io.balsa.lock.protocol;

/** The numbers of the kinds of commands and queries. Existing numbers must never change their meaning. */
final class LockKinds {
    static final byte ACQUIRE = 1;
    static final byte RELEASE = 2;
    static final byte ANNOUNCE = 3;
    static final byte RENEW = 4;
    static final byte RELEASE_FOR = 5;

    static final byte GET = 16;
    static final byte AWAIT = 17;
    static final byte FIND = 18;

    private LockKinds() {}
}
