package io.balsa.it.manual;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Recognizes situations in what {@code bin/client.sh} prints, and removes what is left to chance in them. */
public final class Reports {
    private static final Pattern FOLLOWER = Pattern.compile("(?m) follower .* ms +replicating$");

    private Reports() {}

    /** Whether {@code status} shows a leader with two followers, after they have agreed on a quota. */
    public static boolean isCalm(String status) {
        return status.contains("quorum ok")
                && status.contains(" MiB")
                && FOLLOWER.matcher(status).results().count() == 2;
    }

    /** Whether {@code diagnose} has these findings, and none beside them that an election or a pause causes. */
    public static Predicate<String> finds(String... kinds) {
        return report -> report.lines()
                .skip(1)
                .map(row -> row.split(" ", 2)[0])
                .takeWhile(word -> !word.equals("error:"))
                .toList()
                .equals(List.of(kinds));
    }

    /**
     * Keeps the headings of {@code diagnose} and one row for each text of this kind. An alarm reaches the nodes one
     * after the other, so it may have a row for some of them, or one for the cluster.
     */
    public static String findings(String report, String kind) {
        return kindsOfRows(report.replaceAll("(?m)^( *\\S+) +(cluster|node-\\d) ", "$1 "), "(FINDING|" + kind + ") .*");
    }

    /** Keeps the rows that match, and only one of those that differ in nothing but numbers. */
    public static String kindsOfRows(String table, String pattern) {
        return table.lines()
                .map(row -> row.strip().replaceAll("\\d+", "0").replaceAll(" +", " "))
                .filter(row -> row.matches(pattern))
                .distinct()
                .collect(Collectors.joining("\n"));
    }

    /** Removes random ids, and what depends on elections and on the speed of the machine. */
    public static String steady(String output) {
        return output.replaceAll("\\b\\p{XDigit}{16}\\b", "0")
                .replaceAll("session +\\p{XDigit}+\\b", "session 0")
                // A leader needs the vote of only one follower.
                .replaceAll("(follower +yes +\\d+ +)- ", "$1node-0 ")
                // The members are listed right after a change, when the leader may just have stepped down.
                .replaceAll("(/raft +yes +)(leading|replicating|probing|connected|quiet|unreachable)", "$1STATE")
                // A problem names the leader only while the node knows one.
                .replaceAll("\"leader\":(null|\"node-\\d\"),", "")
                // A leader appends entries of its own at any time.
                .replaceAll("(?m)^ *\\d+ +\\d+ +\\S+ +(yes|no)\\b.*", "ENTRY")
                // These remarks appear only after a slow or an interrupted step.
                .replaceAll("(?m)^(\\w+: \\d+( of \\d+)? keys|node-\\d has no vote; .*)$", "");
    }
}
