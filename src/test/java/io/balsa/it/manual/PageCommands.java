package io.balsa.it.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.InProcessClient;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import io.balsa.site.ShownOutput;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the blocks of commands of a page in a folder, and holds the page to their output. A block is named by some of
 * its words. A plain line of {@code bin/client.sh} runs in this JVM, and everything else in bash. A command must exit
 * with 0, unless its comment names another code.
 */
public record PageCommands(String page, Path folder, Placeholders names) {
    private static final Pattern BLOCK = Pattern.compile("(?s)```(?:sh|hocon)\n(.*?)\n *```");
    private static final Pattern CLIENT = Pattern.compile("bin/client\\.sh ([^|<>#]*?)(?: > (\\S+))?(?: +#.*)?");
    private static final Pattern EXIT_CODE = Pattern.compile("exits with (\\d+)");
    private static final String CERTS = "bin/certs.sh";
    private static final int OUTCOME_UNKNOWN = 4;

    /** Returns the first block that contains these words, as the page has it. */
    public String block(String words) throws IOException {
        return BLOCK.matcher(SitePages.read(page))
                .results()
                .map(found -> found.group(1).stripIndent() + "\n")
                .filter(block -> block.contains(words))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no block with " + words));
    }

    /** Writes the file whose name stands in the first line of a block. */
    public void save(String file) throws IOException {
        Files.writeString(folder.resolve(file), names.inTest(block("# " + file + "\n")));
    }

    /** Runs a block, and compares what it prints with the page. */
    public String show(String words) throws Exception {
        return check(words, run(block(words)));
    }

    /** As {@link #show}, but with the real scripts. */
    public String showAsTyped(String words) throws Exception {
        return check(words, outputOf(words, inBash(names.inTest(block(words)))));
    }

    /**
     * Waits until a command that only looks at the cluster reports the situation that the page describes, and compares
     * that very report. A second look might meet an election.
     */
    public String showWhen(String words, Predicate<String> situation) throws Exception {
        String line = block(words).strip();
        return check(words, outputOf(line, until(line, ended -> situation.test(ended.printed()))));
    }

    /** Compares this output with that after a block of the page, and returns it. */
    public String check(String words, String printed) throws IOException {
        ShownOutput.check(page, words, names.onPage(printed), Reports::steady);
        return printed;
    }

    /** Runs commands, and returns their standard output and error. */
    public String run(String commands) throws Exception {
        String joined = commands.replace("\\\n", "").replace("|\n", "|");
        List<String> lines = joined.lines().toList();
        StringBuilder printed = new StringBuilder();
        boolean oneByOne = joined.contains(CERTS) || lines.stream().anyMatch(CLIENT.asMatchPredicate());
        for (String part : oneByOne ? lines : List.of(joined)) {
            printed.append(outputOf(part, untilKnown(part)));
        }
        return printed.toString();
    }

    /** Repeats a change of the members or the leader after an unknown outcome, as {@code members.md} says. */
    private Ended untilKnown(String line) throws Exception {
        boolean isChange = line.contains(" member ") || line.contains(" leader transfer ");
        return until(line, ended -> !isChange || ended.code() != OUTCOME_UNKNOWN);
    }

    private Ended until(String line, Predicate<Ended> condition) throws Exception {
        AtomicReference<Ended> last = new AtomicReference<>();
        try {
            Waiting.await("the answer that " + page + " describes for " + line, () -> {
                last.set(execute(line));
                return condition.test(last.get());
            });
        } catch (AssertionError never) {
            throw new AssertionError("the last answer was " + last.get(), never);
        }
        return last.get();
    }

    private record Ended(int code, String printed) {}

    private static String outputOf(String line, Ended ended) {
        Matcher code = EXIT_CODE.matcher(line);
        assertThat(ended.code())
                .as("%s%n%s", line, ended.printed())
                .isEqualTo(code.find() ? Integer.parseInt(code.group(1)) : 0);
        return ended.printed();
    }

    private Ended execute(String line) throws Exception {
        Matcher client = CLIENT.matcher(names.inTest(line));
        if (!client.matches()) {
            return inBash(names.inTest(line));
        }
        // These two findings are about the machine that runs the test.
        String words =
                client.group(1).replace("'", "").replaceFirst("^diagnose", "diagnose --except slow-disk,short-of-cpu");
        InProcessClient.Ended ended = InProcessClient.run(folder, words.split(" +", -1));
        if (client.group(2) != null) {
            Files.write(folder.resolve(client.group(2)), ended.out());
            return new Ended(ended.code(), ended.err());
        }
        return new Ended(ended.code(), new String(ended.out(), UTF_8) + ended.err());
    }

    private Ended inBash(String script) throws Exception {
        Map<String, String> all = new HashMap<>(Shell.archiveOf(script.contains("bin/node.sh") ? "node" : "client"));
        all.put("no_proxy", "*");
        if (script.startsWith(CERTS)) { // it starts keytool four times, and optimizing that is wasted
            all.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        }
        Shell.Result result =
                Shell.run(all, "bash", "-eo", "pipefail", "-c", "cd \"$0\"; exec 2>&1\n" + script, folder.toString());
        return new Ended(result.code(), result.text());
    }
}
