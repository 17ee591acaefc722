package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Advice;
import io.balsa.model.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AdviceTest {
    /** These are about a command line as such, or about a group that cannot be a shard. */
    private static final Set<String> OF_NO_SHARD =
            Set.of("AddressChecks", "JoinRequests", "JsonInput", "DollarQuotes", "ScriptText");

    @Test
    void everyCommandNamesItsShardAndOtherTextStaysAsItIs() {
        Advice advice =
                Advice.of("the key \"client.sh status\" is odd: ", "get KEY").and(Advice.run("del KEY"));

        assertThat(advice.in("s-1"))
                .isEqualTo("the key \"client.sh status\" is odd: client.sh --group s-1 get KEY;"
                        + " client.sh --group s-1 del KEY");
        assertThat(advice.in("main")).doesNotContain("--group").isEqualTo(advice.in(""));
    }

    /** Such a text would send the operator of a shard to the main group. Help texts and comments may have it. */
    @Test
    void noMessageSpellsOutACommandForOneGroup() throws IOException {
        Map<String, Scope> verbs = VerbScopes.all();
        verbs.values().retainAll(Set.of(Scope.GROUP, Scope.SET));
        Pattern command =
                Pattern.compile("client\\.sh (" + String.join("|", verbs.keySet()) + ")\\b(?! --(data|help))");
        List<String> found = new ArrayList<>();

        for (Path file : sources()) {
            String code = Files.readString(file)
                    .replaceAll("(?s)/\\*\\*.*?\\*/| // [^\\n]*|@Command\\(.*? class |\"\\s+\\+ \"", "");
            command.matcher(code).results().forEach(match -> found.add(file.getFileName() + ": " + match.group()));
        }

        assertThat(verbs).containsKeys("readers remove", "refill");
        assertThat(found).as("build these with Advice").isEmpty();
    }

    private static List<Path> sources() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src"))) {
            return files.filter(file -> file.toString().endsWith(".java") && !file.startsWith("src/test"))
                    .filter(file ->
                            !OF_NO_SHARD.contains(file.getFileName().toString().replace(".java", "")))
                    .toList();
        }
    }
}
