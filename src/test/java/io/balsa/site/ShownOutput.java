package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Holds the output that a page shows to what the command really prints. The output of a block of commands is the block
 * of {@code text} or {@code json} that follows it directly.
 *
 * <p>Numbers, the width of columns and the order of lines differ from run to run, so they are not compared. If anything
 * else differs, the failure says how to put the real output into the page.
 */
public final class ShownOutput {
    private static final Pattern COMMANDS_AND_OUTPUT =
            Pattern.compile("(?ms)^ *```sh\\n([^`]*?)^ *```\\n\\n( *)```(?:text|json)\\n(.*?)^ *```$");

    private ShownOutput() {}

    /** Checks the output after the one block of the page that contains these commands. */
    public static void check(String page, String commands, String printed) throws IOException {
        check(page, commands, printed, UnaryOperator.identity());
    }

    /** Compares both texts after {@code steady} has removed from them what else differs between runs. */
    public static void check(String page, String commands, String printed, UnaryOperator<String> steady)
            throws IOException {
        String text = SitePages.read(page);
        List<MatchResult> blocks = COMMANDS_AND_OUTPUT
                .matcher(text)
                .results()
                .filter(block -> block.group(1).contains(commands))
                .toList();
        assertThat(blocks)
                .as("the blocks of %s that have output after %s", page, commands)
                .hasSize(1);
        MatchResult block = blocks.get(0);
        if (!shape(steady.apply(block.group(3))).equals(shape(steady.apply(printed)))) {
            String output = printed.stripTrailing().indent(block.group(2).length());
            SitePages.replace(
                    page,
                    text.substring(0, block.start(3)) + output.replaceAll("(?m) +$", "") + text.substring(block.end(3)),
                    commands + " has printed:\n" + printed);
        }
    }

    private static List<String> shape(String output) {
        return output.lines()
                .map(line -> line.replaceAll("\\d+([.,]\\d+)*", "0").replaceAll("\\s+", " "))
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .sorted()
                .toList();
    }
}
