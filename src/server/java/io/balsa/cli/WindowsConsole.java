package io.balsa.cli;

import io.balsa.cli.failure.Failure;
import io.balsa.model.OperatingSystem;
import java.io.Console;
import java.nio.charset.Charset;
import java.util.Optional;

/** What the client must find out by itself on Windows, because {@code client.cmd} cannot tell it. */
final class WindowsConsole {
    private WindowsConsole() {}

    /** Returns whether this is Windows, and both standard input and output are its console. */
    static boolean isAttached() {
        Console console = OperatingSystem.isWindows() ? System.console() : null;
        try {
            // Java 22 has added this method, and may have a console although the streams are redirected.
            return console != null
                    && (boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException olderJava) {
            return true;
        }
    }

    /**
     * Returns a failure if Java has changed the arguments. It takes them in the code page of the system, and replaces
     * any other character by a similar one or a question mark. Variables reach it unchanged.
     */
    static Optional<Failure> changedArguments() {
        String typed = OperatingSystem.isWindows() ? System.getenv("BALSA_ARGUMENTS") : null;
        if (typed == null) {
            return Optional.empty();
        }
        Charset codePage = Charset.forName(System.getProperty("sun.jnu.encoding"));
        return codePage.newEncoder().canEncode(typed)
                ? Optional.empty()
                : Optional.of(Failure.usage(
                        "an argument has characters that Java cannot receive in " + codePage + "; nothing was sent",
                        "write the verb into a file in UTF-8, and run: client.cmd < FILE"));
    }
}
