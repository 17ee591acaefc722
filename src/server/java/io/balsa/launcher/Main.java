package io.balsa.launcher;

import io.balsa.InternalApi;
import io.balsa.startup.NameCache;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** {@code bin/node.sh}: runs one node in the foreground until it is asked to stop. */
@InternalApi
public final class Main {
    /** A file name in printable ASCII that is neither an option nor an {@code @file} argument of picocli. */
    private static final Pattern PLAIN_FILE_NAME = Pattern.compile("[!-~&&[^-@]][ -~]*");

    private Main() {}

    public static void main(String... args) {
        checkArchive();
        NameCache.keepShort();
        QueueAllLines.install();
        int code = isSingleFileName(args)
                ? new NodeStarter(System.err::println).node(Path.of(args[0]))
                : NodeCommand.run(args);
        // Has no effect when a shutdown hook runs already: the hook in NodeRuntime then sets the exit code.
        System.exit(code);
    }

    /** With only a file name there is nothing to parse. To load picocli would take a twentieth of a node's start. */
    private static boolean isSingleFileName(String... args) {
        return args.length == 1 && PLAIN_FILE_NAME.matcher(args[0]).matches();
    }

    /**
     * Prints one line if Java has refused the class archive that the script has given it. Java then has no archive at
     * all, not even its own.
     */
    private static void checkArchive() {
        String archive = System.getProperty("balsa.archive");
        if (archive != null && !System.getProperty("java.vm.info", "").contains("sharing")) {
            System.err.println("Java cannot use the class archive " + archive + ", so this start is slower: run"
                    + " bin/cds.sh, or set BALSA_ARCHIVE= if an option such as -XX:+UseZGC rules archives out");
        }
    }
}
