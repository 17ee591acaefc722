package io.balsa.machine;

import io.balsa.InternalApi;
import java.util.SortedSet;

/** A state machine that can describe its commands, queries and state, so that a change without a version shows. */
@InternalApi
public interface Shaped extends Versioned {

    /** Returns a line for each request and for the state of a version that it can play. Any thread may call this. */
    SortedSet<String> shapes(int version);
}
