package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.onOwnThread;

import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.cluster.ClusterAddresses;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.prompt.HistoryFile;
import io.balsa.cli.prompt.Suggestions;
import io.balsa.cli.script.ShellWords;
import io.balsa.threads.TimerThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/**
 * Runs verbs line by line over one connection.
 *
 * <p>At a terminal it offers history and completion with Tab. {@code exit} or the end of input leaves it, and an
 * interrupt drops the line or ends the verb that runs. With a script as input it ends at the first verb that fails.
 */
final class Prompt {
    private static final String PROMPT = "balsa> ";
    private static final List<String> SUGGESTED_EXIT = List.of("exit");
    private static final List<String> EXIT_WORDS = List.of("exit", "quit");

    /** How long Tab waits for the cluster to name its members, ms. */
    private static final Duration TAB_TIMEOUT = Duration.ofMillis(700);

    private final ClientMain client;
    private final Suggestions suggestions;

    /** The exit code of the last command; empty before the first. */
    private Optional<Integer> code = Optional.empty();

    private Prompt(ClientMain client) {
        this.client = client;
        this.suggestions = new Suggestions(Verbs.of(client).getCommandSpec(), SUGGESTED_EXIT, this::members);
    }

    static Prompt of(ClientMain client) {
        return new Prompt(client);
    }

    /** Runs the lines that are typed at the terminal until the end; returns the exit code of the program. */
    int run() {
        try (Terminal terminal = TerminalBuilder.builder().dumb(true).build()) {
            Thread here = Thread.currentThread();
            // Interrupts the verb that runs. While a line is read, LineReader has its own handler.
            terminal.handle(Terminal.Signal.INT, signal -> here.interrupt());
            LineReader reader = reader(terminal);
            client.output().remark("help lists the verbs, Tab completes them, exit leaves.");
            while (executeNext(reader)) {
                // Drops an interrupt that came after the verb had ended.
                Thread.interrupted();
            }
            return ClientExitCode.OK.code();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a reader that saves its history with every line, if the history file can be used. */
    private LineReader reader(Terminal terminal) {
        LineReaderBuilder builder = LineReaderBuilder.builder()
                .terminal(terminal)
                .parser(parser())
                .completer((source, line, candidates) -> complete(line, candidates))
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true);
        Path file = Path.of(System.getProperty("user.home"), ".balsa_history");
        Optional<Path> kept = HistoryFile.open(file);
        kept.ifPresent(path -> builder.variable(LineReader.HISTORY_FILE, path));
        if (kept.isEmpty()) {
            client.output()
                    .remark("the history is not saved: " + file + " cannot be written, or cannot be"
                            + " protected from other users");
        }
        return builder.build();
    }

    /**
     * Runs the verbs of a script until one fails.
     *
     * @return the exit code of the program; empty when there was no verb at all
     */
    Optional<Integer> runScript(InputStream script) {
        ShellWords commands = new ShellWords(new InputStreamReader(script, StandardCharsets.UTF_8));
        run(commands);
        if (code.filter(last -> last != ClientExitCode.OK.code()).isPresent()) {
            client.output().remark("the script ends here, at line " + commands.line());
        }
        return code;
    }

    /** Runs what was typed, which has several lines if it was pasted. Returns false if it was {@code exit}. */
    boolean execute(String typed) {
        return run(new ShellWords(new StringReader(typed)));
    }

    /** Runs commands until one fails. Returns false if the last one was {@code exit}. */
    private boolean run(ShellWords commands) {
        try {
            Optional<List<String>> words = commands.next().map(Prompt::withoutProgramName);
            while (words.isPresent() && !isExit(words.get()) && succeeds(words.get())) {
                words = commands.next().map(Prompt::withoutProgramName);
            }
            boolean isLeft = words.filter(Prompt::isExit).isPresent();
            code = isLeft ? Optional.of(ClientExitCode.OK.code()) : code;
            return !isLeft;
        } catch (Failure malformed) {
            code = Optional.of(Verbs.report(client, malformed));
            return true;
        }
    }

    private boolean succeeds(List<String> words) {
        code = Optional.of(words.isEmpty() ? ClientExitCode.OK.code() : runVerb(words.toArray(String[]::new)));
        return code.get() == ClientExitCode.OK.code();
    }

    /** @throws Failure for {@code exit 1} and the like, after which the exit code must not be 0 */
    private static boolean isExit(List<String> words) {
        boolean isExit = !words.isEmpty() && EXIT_WORDS.contains(words.get(0));
        if (isExit && words.size() > 1 && !words.subList(1, words.size()).equals(List.of("0"))) {
            throw Failure.usage(words.get(0) + " takes no exit code", "write it alone");
        }
        return isExit;
    }

    /** Removes the leading {@code client.sh}, which is in all hints and manuals. */
    private static List<String> withoutProgramName(List<String> words) {
        boolean isCalled = !words.isEmpty() && words.get(0).matches("(.*/)?client\\.sh");
        return isCalled ? words.subList(1, words.size()) : words;
    }

    private int runVerb(String... words) {
        try (ClientMain line = client.line()) {
            return Verbs.execute(line, words);
        }
    }

    /** Offers the words that fit at the cursor: verbs, options, their values, members. */
    void complete(ParsedLine line, List<Candidate> candidates) {
        List<String> before = line.words().subList(0, line.wordIndex());
        suggestions.at(before, line.word()).forEach(word -> candidates.add(new Candidate(word)));
    }

    /**
     * Returns the ids of the members: those in the configuration, and those that the cluster names if it answers in
     * time.
     */
    private Collection<String> members() {
        TreeSet<String> ids = new TreeSet<>();
        ClusterAddresses addresses = client.addresses();
        if (!addresses.areEndpoints()) {
            ids.addAll(addresses.addresses().keySet());
        }
        Cluster cluster = client.cluster();
        CompletableFuture<Collection<String>> asked =
                onOwnThread("members", () -> cluster.view().nodes().keySet());
        ids.addAll(TimerThread.completeAfter(asked, new TreeSet<>(), TAB_TIMEOUT)
                .exceptionally(silent -> new TreeSet<>())
                .join());
        return ids;
    }

    /**
     * Returns the parser that Tab uses, which accepts incomplete lines. It leaves backslashes to {@link ShellWords}.
     */
    private static DefaultParser parser() {
        DefaultParser parser = new DefaultParser();
        parser.setEscapeChars(null);
        return parser;
    }

    private boolean executeNext(LineReader reader) {
        try {
            return execute(reader.readLine(PROMPT));
        } catch (UserInterruptException dropped) {
            return true;
        } catch (EndOfFileException end) {
            return false;
        }
    }
}
