package io.balsa.machine;

import io.balsa.InternalApi;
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
 * @param decodes whether this version can read a command; empty if none of its records has that name
 * @param routing the routing keys of the requests
 */
@InternalApi
public record Encoding(
        SortedSet<String> forms,
        List<String> flaws,
        Function<byte[], String> reading,
        Function<byte[], Optional<Boolean>> decodes,
        Routing routing) {}
