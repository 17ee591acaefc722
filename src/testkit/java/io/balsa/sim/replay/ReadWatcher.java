package io.balsa.sim.replay;

import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Collects the reads of the user's machine during one request to the second JVM. The stack of each {@link ReadSignal}
 * says for whom the read is made: see {@link Author}.
 */
final class ReadWatcher {
    static final String INITIALIZER = "<clinit>";

    /** The class of a method reference such as {@code System::getenv} is hidden, and is the user's. */
    private static final StackWalker WALKER =
            StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES));

    /** Matches the classes that only pass a call on. */
    private static final Pattern REFLECTION =
            Pattern.compile("java\\.lang\\.(reflect\\.|invoke\\.(?!MethodHandleNatives))|jdk\\.internal\\.reflect\\.");

    /** Matches the methods in which the JDK loads classes, resources and providers, or prints to the console. */
    private static final Pattern FOR_ITSELF = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.(Class|Module|ProcessEnvironment|invoke\\.|Throwable\\.printStackTrace)",
            "java\\.util\\.(ResourceBundle|ServiceLoader|Currency)",
            "java\\.security\\.|javax\\.(crypto|xml)\\.|jdk\\.(internal|xml)\\.",
            "(com\\.)?sun\\.(?!util\\.locale\\.provider\\.CalendarProviderImpl)",
            "java\\.io\\.PrintStream\\.(print|format)"));

    /** Matches the classes of libraries whose static initializer reads for the first caller, and keeps the result. */
    private static final Pattern KEEPS_A_READ = Pattern.compile(
            "com\\.typesafe\\.config\\..*\\$(SystemProperties|EnvVariables)Holder|scala\\.util\\.Random\\$");

    private final StepProgress progress;
    private final Map<String, Read> reads = new LinkedHashMap<>();

    /** The reads while the factory was loaded, with the static initializers that were running. */
    private final Map<Read, List<StackFrame>> beforeMachines = new LinkedHashMap<>();

    private boolean hasFactory;

    private ReadWatcher(StepProgress progress) {
        this.progress = progress;
    }

    /** Begins to watch the calling thread. */
    static ReadWatcher start(StepProgress progress) {
        ReadWatcher watcher = new ReadWatcher(progress);
        ReadSignal.listen(watcher::onSignal);
        // A first signal loads what the watcher needs. A later one may come while the JVM loads or links a class.
        Objects.requireNonNull(Locale.getDefault());
        return watcher;
    }

    /** Says that the factory is loaded. That has run the static initializers of a test, which may read anything. */
    void factoryIsLoaded() {
        hasFactory = true;
    }

    /** @param ofTest is asked only if something was read while the factory was loaded */
    List<Read> reads(Supplier<StaticFields> ofTest) {
        List<Read> all = new ArrayList<>();
        if (!beforeMachines.isEmpty()) {
            StaticFields fields = ofTest.get();
            beforeMachines.keySet().stream()
                    .filter(read -> fields.reachMachine(beforeMachines.get(read)))
                    .forEach(all::add);
        }
        all.addAll(reads.values());
        return all;
    }

    private void onSignal(Object argument, int position) {
        WatchedMethod method = WatchedMethod.ALL.get(position);
        List<StackFrame> stack = WALKER.walk(frames -> stackIfForUser(method, frames.iterator()));
        if (stack.isEmpty()) {
            return;
        }
        String call = nameOf(stack.get(0));
        String subject = String.valueOf(argument);
        if (!method.counts(call, subject)) {
            return;
        }
        List<StackFrame> callers = stack.subList(1, stack.size());
        String named = method.source().namesSubject() ? subject : "";
        Read read = new Read(method.source(), named, call, elementsOf(callers), progress.last());
        if (hasFactory) {
            reads.putIfAbsent(read.place(), read);
        } else {
            beforeMachines.put(
                    read, callers.stream().filter(ReadWatcher::isInitializer).toList());
        }
    }

    /** Returns the frame at which the JDK was entered, and its callers; nothing if the read is not for the user. */
    private static List<StackFrame> stackIfForUser(WatchedMethod method, Iterator<StackFrame> frames) {
        StackFrame frame = frames.next();
        while (frame.getDeclaringClass() != method.owner()) {
            frame = frames.next();
        }
        List<StackFrame> stack = new ArrayList<>(List.of(frame));
        while (frames.hasNext()) {
            frame = frames.next();
            Author author = Author.of(frame.getDeclaringClass());
            if (REFLECTION.matcher(frame.getClassName()).lookingAt()) {
                continue;
            }
            if (author == Author.USER) {
                stack.add(frame);
                return withCallers(stack, frames);
            }
            if (!readsForCaller(author, frame) || (author == Author.JDK && stack.size() == 1 && !method.throughJdk())) {
                break;
            }
            if (author == Author.LIBRARY) {
                stack.add(frame);
            } else if (stack.size() == 1) {
                stack.set(0, frame);
            }
        }
        return List.of();
    }

    private static boolean readsForCaller(Author author, StackFrame frame) {
        String method = frame.getClassName() + "." + frame.getMethodName();
        return (!isInitializer(frame)
                        || KEEPS_A_READ.matcher(frame.getClassName()).matches())
                && (author == Author.LIBRARY
                        || (author == Author.JDK && !FOR_ITSELF.matcher(method).lookingAt()));
    }

    private static List<StackFrame> withCallers(List<StackFrame> stack, Iterator<StackFrame> callers) {
        while (callers.hasNext()) {
            StackFrame frame = callers.next();
            switch (Author.of(frame.getDeclaringClass())) {
                case USER, LIBRARY -> stack.add(frame);
                case LOGGING -> {
                    return List.of();
                }
                case JDK, HARMLESS -> {}
            }
        }
        return stack;
    }

    private static boolean isInitializer(StackFrame frame) {
        return frame.getMethodName().equals(INITIALIZER);
    }

    private static String nameOf(StackFrame frame) {
        Class<?> type = frame.getDeclaringClass();
        String name = type == ClockAndSalt.class ? "System" : type.getName().replaceFirst(".*\\.", "");
        return frame.getMethodName().equals("<init>") ? "new " + name : name + "." + frame.getMethodName();
    }

    /** A hidden class has no lines, so its frame is shown only where there is no other. */
    private static List<StackTraceElement> elementsOf(List<StackFrame> frames) {
        List<StackFrame> visible = frames.stream()
                .filter(frame -> !frame.getDeclaringClass().isHidden())
                .toList();
        return (visible.isEmpty() ? frames : visible)
                .stream().map(StackFrame::toStackTraceElement).toList();
    }
}
