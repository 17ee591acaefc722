package io.balsa.show;

import java.nio.file.Path;
import java.util.Optional;

/** What a verb needs that asks no cluster: the output, and the configuration that its command line names. */
public interface Console {
    Output output();

    Answer.Format format();

    /** The file given with {@code --config}. */
    Optional<Path> configuration();

    default void print(Answer answer) {
        output().print(answer, format());
    }
}
