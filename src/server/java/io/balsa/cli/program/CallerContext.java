package io.balsa.cli.program;

import io.balsa.InternalApi;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a program what the caller of {@code client.sh} gave to the client: its variables and locale, the bytes of its
 * arguments, and its descriptors.
 *
 * <p>Java passes on only text and three descriptors. When a program needs more, bash starts it, with what Linux shows
 * of this process in {@code /proc}.
 */
@InternalApi
public final class CallerContext {
    /** From {@code client.sh}: an equals sign and the caller's {@code LC_ALL}, or nothing if the caller has none. */
    private static final String LOCALE = "balsa.caller.locale";

    /** From {@code client.sh}: the numbers of the caller's descriptors above 2, separated by blanks. */
    private static final String DESCRIPTORS = "balsa.caller.descriptors";

    /** From {@code client.sh}: the caller's variables, each followed by a NUL, in Base64. */
    private static final String VARIABLES = "BALSA_CALLER";

    /** The numbers of Linux for the flags of a descriptor, and for the types of files. */
    private static final int ACCESS = 3;

    private static final int APPEND = 1024;
    private static final int READ_ONLY = 0;
    private static final int WRITE_ONLY = 1;
    private static final int TYPE = 0xF000;
    private static final int PIPE = 0x1000;
    private static final int DEVICE = 0x2000;
    private static final int FOLDER = 0x4000;
    private static final int FILE = 0x8000;

    private static final Path SELF = Path.of("/proc/" + ProcessHandle.current().pid());
    private static final Charset ARGUMENTS = Charset.forName(
            System.getProperty("sun.jnu.encoding", Charset.defaultCharset().name()));

    private CallerContext() {}

    /** Returns a builder for a program and its arguments. */
    public static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        restoreVariables(environment);
        String locale = System.getProperty(LOCALE);
        if (locale != null) {
            environment.compute("LC_ALL", (name, own) -> locale.isEmpty() ? null : locale.substring(1));
        }
        List<byte[]> words = bytes(command);
        String script = descriptors() + arguments(command, words);
        // Without bash, Java reports a program that is not there; bash would only end with a code.
        if (!script.isEmpty() && (!isText(command.get(0), words.get(0)) || canBeFound(command.get(0)))) {
            tool("bash").ifPresent(bash -> builder.command(throughBash(bash, script, command, environment)));
        }
        return builder;
    }

    /**
     * Restores the variables that the script has overwritten, and those that its shell has dropped, such as the
     * exported functions of bash. The others are left alone, because Java keeps their bytes only then.
     */
    private static void restoreVariables(Map<String, String> environment) {
        String encoded = Objects.requireNonNullElse(environment.remove(VARIABLES), "");
        String text = new String(Base64.getMimeDecoder().decode(encoded), ARGUMENTS);
        // The script cuts a text that is too long, and so may have cut its last variable.
        Stream.of(text.substring(0, text.lastIndexOf('\0') + 1).split("\0"))
                .map(variable -> variable.split("=", 2))
                .filter(parts -> parts.length == 2 && !parts[0].equals(VARIABLES))
                .filter(parts -> !parts[1].equals(environment.get(parts[0])))
                .forEach(parts -> environment.put(parts[0], parts[1]));
    }

    private static boolean canBeFound(String program) {
        String path = program.contains("/") ? "" : System.getenv().getOrDefault("PATH", "/bin:/usr/bin");
        return Stream.of(path.split(":", -1))
                .map(folder -> new File(folder.isEmpty() ? program : folder + "/" + program))
                .anyMatch(file -> file.isFile() && file.canExecute());
    }

    /** Returns a program of the system. Does not search {@code PATH}, which belongs to the caller's program. */
    static Optional<String> tool(String name) {
        return Stream.of("/usr/bin/", "/bin/")
                .map(folder -> folder + name)
                .filter(path -> Files.isExecutable(Path.of(path)))
                .findFirst();
    }

    /** With {@code -p}, bash runs no file and no function that the environment names. */
    private static List<String> throughBash(
            String bash, String script, List<String> command, Map<String, String> environment) {
        // bash would complain of a locale that this machine does not have, so it sets the locale only for the program.
        String locale = Optional.ofNullable(environment.remove("LC_ALL"))
                .map(name -> "{ export LC_ALL=" + quoted(name.getBytes(ARGUMENTS)) + "; } 2>/dev/null; ")
                .orElse("");
        Stream<String> shell = Stream.of(bash, "--norc", "-pc", locale + script + "exec -- \"$@\"", "client.sh");
        return Stream.concat(shell, command.stream()).toList();
    }

    private static String descriptors() {
        return Stream.of(System.getProperty(DESCRIPTORS, "").split(" "))
                .filter(number -> !number.isEmpty())
                .map(CallerContext::reopening)
                .collect(Collectors.joining());
    }

    /** Returns the commands that give the arguments their bytes back. */
    private static String arguments(List<String> command, List<byte[]> words) {
        StringBuilder script = new StringBuilder();
        for (int i = 0; i < words.size(); i++) {
            if (!isText(command.get(i), words.get(i))) {
                script.append("set -- \"${@:1:" + i + "}\" " + quoted(words.get(i)) + " \"${@:" + (i + 2) + "}\"; ");
            }
        }
        return script.toString();
    }

    /** Returns whether Java would pass the word to a program as these bytes. */
    private static boolean isText(String word, byte[] bytes) {
        return Arrays.equals(bytes, word.getBytes(ARGUMENTS));
    }

    private static String quoted(byte[] bytes) {
        return "$'" + HexFormat.of().withPrefix("\\x").formatHex(bytes) + "'";
    }

    /** Returns the bytes of each word: those on the command line of this process, if the word comes from there. */
    private static List<byte[]> bytes(List<String> words) {
        List<byte[]> given = commandLine();
        byte[][] bytes = new byte[words.size()][];
        int at = given.size();
        for (int i = words.size() - 1; i >= 0; i--) {
            do {
                at--;
            } while (at >= 0 && !new String(given.get(at), ARGUMENTS).equals(words.get(i)));
            bytes[i] = at >= 0 ? given.get(at) : words.get(i).getBytes(ARGUMENTS);
        }
        return List.of(bytes);
    }

    private static List<byte[]> commandLine() {
        try {
            return Stream.of(Files.readString(SELF.resolve("cmdline"), StandardCharsets.ISO_8859_1)
                            .split("\0", -1))
                    .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                    .toList();
        } catch (IOException notLinux) {
            return List.of();
        }
    }

    /** Returns the commands that open a descriptor of this process again; nothing if Linux cannot, as for a socket. */
    private static String reopening(String number) {
        Path path = SELF.resolve("fd").resolve(number);
        try {
            List<String> info = Files.readAllLines(SELF.resolve("fdinfo").resolve(number));
            int flags = Integer.parseInt(field(info, "flags:"), 8);
            // A shell cannot open for reading and appending, and must not let the program overwrite such a file.
            int access = (flags & APPEND) != 0 && (flags & ACCESS) != READ_ONLY ? WRITE_ONLY : flags & ACCESS;
            String arrow = access == READ_ONLY ? "<" : access == WRITE_ONLY ? ">>" : "<>";
            String open = "exec " + number + arrow + path + "; ";
            return switch ((int) Files.getAttribute(path, "unix:mode") & TYPE) {
                // Opening one end of a named pipe waits for the other, unless both are open already.
                case PIPE -> "exec " + number + "<>" + path + "; " + open;
                case FILE -> access == WRITE_ONLY ? open : open + seeking(number, field(info, "pos:"));
                case DEVICE, FOLDER -> open;
                default -> "";
            };
        } catch (IOException closed) {
            return "";
        }
    }

    private static String seeking(String number, String position) {
        return tool("dd")
                .filter(dd -> !position.equals("0"))
                .map(dd -> dd + " bs=1 count=0 skip=" + position + " <&" + number + " 2>/dev/null; ")
                .orElse("");
    }

    private static String field(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).strip())
                .findFirst()
                .orElse("0");
    }
}
