package io.balsa.show.machine;

import io.balsa.InternalApi;
import io.balsa.show.machine.MachineRefusal.Kind;
import java.util.List;
import java.util.stream.Collectors;

/** The session of a set over HTTP and on the command line: one id for each shard, with points between them. */
@InternalApi
public record SetSession(List<Long> ids) {
    /** @throws MachineRefusal when the text is not the session of so many shards */
    public static SetSession parse(String text, int count) {
        List<String> parts = List.of(text.split("[.]", -1));
        if (parts.size() != count || !parts.stream().allMatch(part -> part.matches("[1-9][0-9]{0,17}"))) {
            throw new MachineRefusal(
                    Kind.MALFORMED,
                    "this is not a session of these " + count
                            + " shards: open one through the set, and give its whole text");
        }
        return new SetSession(parts.stream().map(Long::valueOf).toList());
    }

    @Override
    public String toString() {
        return ids.stream().map(String::valueOf).collect(Collectors.joining("."));
    }
}
