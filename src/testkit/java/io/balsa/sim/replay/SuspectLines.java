package io.balsa.sim.replay;

import io.balsa.machine.StateMachine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Finds the lines of the user's code that call something which can have a {@link Cause}. It reads what the JDK's {@code
 * javap} prints for the machines and for the classes beside them that they use. The lines are hints for a failure that
 * a replay has shown; they never make one.
 */
final class SuspectLines {
    private static final int MOST_CLASSES = 40;
    private static final int MOST_LINES = 8;
    private static final Pattern SOURCE = Pattern.compile("Compiled from \"(.+)\"");
    private static final Pattern LINE = Pattern.compile("line (\\d+): (\\d+)");

    /** The offset, the operation, and the field or method with its type. */
    private static final Pattern INSTRUCTION = Pattern.compile("(\\d+): (\\w+) .*// (?:Field|\\w*Method) (\\S+)");

    private static final ClassValue<String> LISTINGS = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            return listingOf(type);
        }
    };

    private final Pattern suspect;
    private final List<Class<?>> classes = new ArrayList<>();
    private final Set<String> lines = new LinkedHashSet<>();

    private SuspectLines(Cause cause) {
        suspect = Pattern.compile(cause.suspects);
    }

    /** Returns lines such as {@code Bank.java:12 calls UUID.randomUUID}; none without a JDK. */
    static List<String> of(Cause cause, Collection<StateMachine> machines) {
        SuspectLines search = new SuspectLines(cause);
        machines.forEach(machine -> search.classes.add(machine.getClass()));
        for (int next = 0; !cause.suspects.isEmpty() && next < Math.min(MOST_CLASSES, search.classes.size()); next++) {
            search.read(search.classes.get(next));
        }
        return search.lines.stream().limit(MOST_LINES).toList();
    }

    /** The class path is named so that javap does not open every jar of the test. */
    private static String listingOf(Class<?> type) {
        URL file = type.getResource("/" + type.getName().replace('.', '/') + ".class");
        Optional<ToolProvider> javap = ToolProvider.findFirst("javap");
        StringWriter out = new StringWriter();
        if (file != null && javap.isPresent()) {
            String[] arguments = {"-c", "-l", "-p", "-cp", ".", file.toString()};
            javap.get().run(new PrintWriter(out), new PrintWriter(Writer.nullWriter()), arguments);
        }
        return out.toString();
    }

    private void read(Class<?> type) {
        String text = LISTINGS.get(type);
        SOURCE.matcher(text)
                .results()
                .findFirst()
                .ifPresent(source -> Pattern.compile("\\R\\R")
                        .splitAsStream(text)
                        .forEach(method -> readMethod(source.group(1), method)));
        Stream<Class<?>> used = INSTRUCTION.matcher(text).results().flatMap(call -> ownerOf(call.group(3), type));
        Stream.concat(Stream.of(type.getDeclaredClasses()), used)
                .filter(other -> isBeside(other, type) && !classes.contains(other))
                .forEachOrdered(classes::add);
    }

    private static boolean isBeside(Class<?> one, Class<?> other) {
        return Objects.equals(
                one.getProtectionDomain().getCodeSource(),
                other.getProtectionDomain().getCodeSource());
    }

    private static Stream<Class<?>> ownerOf(String member, Class<?> user) {
        try {
            String name = member.substring(0, Math.max(0, member.indexOf('.'))).replace('/', '.');
            return name.isEmpty() ? Stream.empty() : Stream.of(Class.forName(name, false, user.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError notUsable) {
            return Stream.empty();
        }
    }

    private void readMethod(String source, String method) {
        boolean initializer = method.contains("static {};");
        for (MatchResult instruction : INSTRUCTION.matcher(method).results().toList()) {
            String operation = instruction.group(2);
            String member = instruction.group(3).replace("\"", "");
            boolean isCall = operation.startsWith("invoke");
            if ((isCall || !initializer)
                    && suspect.matcher(operation + " " + member).find()) {
                String name = member.replaceAll(":.*", "").replaceAll(".*/", "").replaceAll("(.*)\\.<init>", "new $1");
                lines.add(source + ":" + lineAt(Integer.parseInt(instruction.group(1)), method)
                        + (isCall ? " calls " : " uses the static field ") + name);
            }
        }
    }

    private static String lineAt(int offset, String method) {
        return LINE.matcher(method)
                .results()
                .filter(line -> Integer.parseInt(line.group(2)) <= offset)
                .max(Comparator.comparingInt(line -> Integer.parseInt(line.group(2))))
                .map(line -> line.group(1))
                .orElse("?");
    }
}
