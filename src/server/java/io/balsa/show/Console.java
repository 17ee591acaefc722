package io.balsa.show;

import io.balsa.InternalApi;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;

/** What a verb needs that asks no cluster: the standard streams, and the configuration that its command line names. */
@InternalApi
public interface Console {
    Output output();

    /** Standard input; empty if it is a terminal or brings the verbs. */
    Optional<InputStream> input();

    Answer.Format format();

    /** The file given with {@code --config}. */
    Optional<Path> configuration();

    /** Returns the group that the command line names. */
    default Optional<String> chosenGroup() {
        return Optional.empty();
    }

    default void print(Answer answer) {
        output().print(answer, format());
    }
}
