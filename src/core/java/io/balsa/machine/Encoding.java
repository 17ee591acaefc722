package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.model.FormatLevel.Rules;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;

/**
 * What the codecs of one version of a {@link SchemaMachine} machine do with its requests, replies and state.
 *
 * @param forms a line for each class that says how it is written
 * @param flaws why values would not come back as they were, each with the field and the next step
 * @param reading names a command, and says why this version cannot read it
 * @param decodes whether this version can read a command
 * @param routing the routing keys of the requests
 */
@InternalApi
public record Encoding(
        SortedSet<String> forms,
        List<String> flaws,
        Function<byte[], String> reading,
        Decodes decodes,
        Routing routing) {
    /** Reads a command without applying it. */
    @InternalApi
    public interface Decodes {
        /**
         * Returns whether a replay can read the command; empty if no record has its name.
         *
         * @param wasRefused whether this node refused it before its restart
         */
        Optional<Boolean> inReplay(byte[] command, Rules rules, boolean wasRefused);
    }
}
