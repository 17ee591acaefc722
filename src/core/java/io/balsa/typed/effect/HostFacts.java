package io.balsa.typed.effect;

import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.OwnKeys;
import io.balsa.model.SkipCause;
import java.util.Optional;

/** What the host has told the effects of a state machine. Every replica has the same facts at the same entry. */
final class HostFacts {
    /** The name of the state machine in its group. */
    String name = "";

    long generation;

    /** Whether the log was restored or recovered, and its next generation has not begun. */
    boolean isGenerationOver;

    /** A state machine without a host has the newest format level. */
    Rules rules = Rules.OF_NEWEST;

    /** Whether this node refused the current command before its restart. */
    boolean isRefusedAgain;

    /** The keys that requests may have. Queries on disk read it on other threads. */
    volatile Optional<OwnKeys> ownKeys = Optional.empty();

    /** The index of the entry that an operator has skipped last, and what has failed there if the log says so. */
    long skipped;

    Optional<SkipCause> skipCause = Optional.empty();
}
