package io.balsa.machine;

import io.balsa.InternalApi;
import java.util.OptionalInt;
import java.util.SortedSet;

/** A state machine that can describe its commands, queries and state, so that a change without a version shows. */
@InternalApi
public interface Shaped extends Versioned {

    /** Returns a line for each request and for the state of a version that it can play. Any thread may call this. */
    SortedSet<String> shapes(int version);

    /** Returns what the codecs of a version that it can play do. Any thread may call this. */
    Encoding encodingOfVersion(int version);

    /** Returns the version that gives this reply to a command that it cannot read; empty for any other reply. */
    OptionalInt versionThatRefused(byte[] reply);
}
