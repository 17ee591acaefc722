package io.balsa.typed.json;

import io.balsa.InternalApi;

/**
 * How a reader treats the names of time zones, currencies and charsets. Each JDK has its own tables of them, and its
 * own rules for each zone.
 */
@InternalApi
public enum NameLookup {
    /** The JDK of this process decides. That is for queries, and for commands below format level 7. */
    HOST,

    /** A time keeps the offset and the zone with which it was written. That is for stored values and subscribers. */
    AS_WRITTEN,

    /** As written, but only the {@link ListedNames} are accepted. That is for commands from format level 7 on. */
    LISTED,

    /** No name is accepted. That is for the replay of a command refused below level 7, which a newer JDK might read. */
    NONE
}
