package io.balsa.peers.run;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A process of the comparison. It may take orders on standard input, and answer in lines that begin with "= ". */
public final class Child {
    /** Takes all files of the comparison. The script removes it. */
    public static final Path FOLDER = Path.of(System.getProperty("bench.folder"));

    /** Whether the script has given this program a network and processes of its own. */
    public static final boolean ISOLATED = Boolean.getBoolean("bench.isolated");

    /** How long any step may take, beyond the time of its load. */
    public static final Duration LIMIT = Duration.ofMinutes(2);

    private static final int LAST_LINES = 25;

    private final String name;
    private final Process process;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final Deque<String> lastLines = new ArrayDeque<>();
    private final Thread reader = new Thread(this::read, "output");
    private Consumer<String> listener = _ -> {};

    public Child(String name, ProcessBuilder command) throws IOException {
        this.name = name;
        // These would name the folders or ports of a real node.
        command.environment().keySet().removeIf(key -> key.startsWith("RAFT_") || key.startsWith("ETCD_"));
        this.process = command.redirectErrorStream(true).start();
        reader.start();
    }

    /** Runs a line of the shell, and returns its output. */
    public static String run(String line) throws IOException, InterruptedException {
        return new Child(line, new ProcessBuilder("sh", "-ec", line)).awaitSuccess();
    }

    private void read() {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            output.lines().forEach(this::onLine);
        } catch (IOException | UncheckedIOException closed) {
            onLine(closed.toString());
        }
    }

    private synchronized void onLine(String line) {
        listener.accept(line);
        if (line.startsWith("= ")) {
            answers.add(line.substring(2));
        } else if (lastLines.add(line) && lastLines.size() > LAST_LINES) {
            lastLines.removeFirst();
        }
    }

    /** Passes each further line of the output to the listener, in place of the previous listener. */
    public synchronized void listen(Consumer<String> next) {
        listener = next;
    }

    private synchronized String output() {
        return String.join("\n", lastLines);
    }

    public String ask(String order, Duration work) throws IOException, InterruptedException {
        requireAlive();
        process.getOutputStream().write((order + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        return answer(work);
    }

    public String answer(Duration work) throws IOException, InterruptedException {
        for (long left = LIMIT.plus(work).toSeconds(); left > 0; left--) {
            String answer = answers.poll(1, TimeUnit.SECONDS);
            if (answer != null) {
                return answer;
            }
            requireAlive();
        }
        throw failure("does not answer");
    }

    public void requireAlive() throws IOException {
        if (!reader.isAlive() && answers.isEmpty()) {
            throw failure("has ended");
        }
    }

    /** Waits for the end of the process, and returns its last lines. */
    public String awaitSuccess() throws IOException, InterruptedException {
        reader.join(LIMIT.multipliedBy(5).toMillis());
        if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw failure("has failed");
        }
        return output();
    }

    public IOException failure(String what) {
        return new IOException(name + " " + what + "; its last lines:\n" + output());
    }

    Process process() {
        return process;
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
