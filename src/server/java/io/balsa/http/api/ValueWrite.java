package io.balsa.http.api;

import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.kv.KvCommand;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A value that a client stores, for ever or for a limited time.
 *
 * @param ttlMillis how long the value stays, in milliseconds; 0: until the session of the command ends;
 *     empty: for ever; {@link #KEPT}: as long as the present value
 */
record ValueWrite(byte[] key, byte[] value, OptionalLong ttlMillis) {
    /** The time to live of a value that ends with its session. */
    private static final String SESSION = "session";

    /** The time to live of a value that ends when the present one would. */
    private static final String KEEP = "keep";

    private static final OptionalLong KEPT = OptionalLong.of(-1);

    /**
     * Parses a time to live.
     *
     * @param inSession whether the command has a session, with which the value can end
     */
    static OptionalLong ttlMillis(Optional<String> ttl, boolean inSession) {
        if (ttl.isEmpty()) {
            return OptionalLong.empty();
        }
        if (ttl.get().equals(KEEP)) {
            return KEPT;
        }
        if (!ttl.get().equals(SESSION)) {
            return OptionalLong.of(RoutedRequest.positive("ttl", ttl.get()).toMillis());
        }
        if (!inSession) {
            throw HttpProblem.badRequest(
                    "ttl=session needs the header Idempotency-Key: SESSION:SEQUENCE, whose session the value ends with;"
                            + " POST /api/v1/sessions?ttl=10s opens one");
        }
        return OptionalLong.of(0);
    }

    /** Returns the command that stores the value in any case. */
    KvCommand command() {
        if (ttlMillis.equals(KEPT)) {
            return new KvCommand.PutKeepingExpiry(key, value);
        }
        return ttlMillis.isPresent()
                ? new KvCommand.PutExpiring(key, ttlMillis.getAsLong(), value)
                : new KvCommand.Put(key, value);
    }

    /**
     * Returns the command that stores the value only if the present one is as expected.
     *
     * @param expected empty when the key is expected to have no value
     */
    KvCommand commandIf(Optional<byte[]> expected) {
        if (ttlMillis.equals(KEPT) && expected.isEmpty()) {
            throw HttpProblem.badRequest("ttl=keep is for a key that has a value, and this request expects none");
        }
        return ttlMillis.isPresent()
                ? new KvCommand.Transaction(List.of(new KvCommand.Condition(key, expected)), List.of(command()))
                : new KvCommand.CompareAndSet(key, expected, value);
    }
}
