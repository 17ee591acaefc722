package io.balsa.show;

import io.balsa.InternalApi;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where verbs print. Standard output gets answers only, in the chosen format; standard error gets everything else. */
@InternalApi
public final class Output {
    private final OutputStream answers;
    private final PrintStream remarks;
    private final Target target;

    /**
     * @param target what standard output leads to
     */
    public Output(OutputStream answers, PrintStream remarks, Target target) {
        this.answers = answers;
        this.remarks = remarks;
        this.target = target;
    }

    /** What standard output leads to. */
    public enum Target {
        /** A terminal, where each answer must end with a line feed. */
        TERMINAL,
        /** A pipe. Its reader may close it before the end, as {@code head} does; this is not a failure. */
        PIPE,
        /** A file or a device. */
        FILE
    }

    /**
     * Thrown when standard output cannot be written, for example because the disk is full: the answer is lost or cut
     * short.
     */
    public static final class NotWritten extends UncheckedIOException {
        private NotWritten(IOException cause) {
            super(cause);
        }
    }

    /** Thrown when the reader of a pipe has closed it. */
    public static final class ReaderGone extends UncheckedIOException {
        private ReaderGone(IOException cause) {
            super(cause);
        }
    }

    /**
     * @throws ReaderGone when standard output is a pipe, and was closed at its other end
     * @throws NotWritten when it is anything else, and takes no more
     */
    public void print(byte[] bytes) {
        try {
            answers.write(bytes);
            answers.flush();
        } catch (IOException e) {
            throw target == Target.PIPE ? new ReaderGone(e) : new NotWritten(e);
        }
    }

    /**
     * Prints the answer in this format.
     *
     * @throws ReaderGone as {@link #print(byte[])}
     * @throws NotWritten as {@link #print(byte[])}
     */
    public void print(Answer answer, Answer.Format format) {
        byte[] bytes = answer.in(format);
        print(bytes);
        if (target == Target.TERMINAL && bytes.length > 0 && bytes[bytes.length - 1] != '\n') {
            print(new byte[] {'\n'});
        }
    }

    public boolean isTerminal() {
        return target == Target.TERMINAL;
    }

    /** Makes what was printed durable, if it went to a file. Some file systems report a full disk only then. */
    public void sync() throws IOException {
        if (answers instanceof FileOutputStream file && Files.isRegularFile(Path.of("/dev/stdout"))) {
            file.getChannel().force(false);
        }
    }

    /** Prints a line that is not part of an answer, to standard error. */
    public void remark(String line) {
        remarks.println(line);
        remarks.flush();
    }
}
