package io.balsa.sim.replay;

import io.balsa.InternalApi;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the part of a stack that is above the simulator: the user's code, and what that has called. */
@InternalApi
public final class StackText {
    private static final int MOST_FRAMES = 16;
    private static final int MOST_CAUSES = 6;

    /** A JVM leaves out the stack of its own exceptions where compiled code throws them often, as shrinking does. */
    private static final String NO_STACK = "\n  (no stack; the JVM option -XX:-OmitStackTraceInFastThrow keeps it)";

    private StackText() {}

    /** Returns an exception and its causes, each with its frames. */
    public static String of(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .map(cause -> cause + (cause.getStackTrace().length == 0 ? NO_STACK : of(cause.getStackTrace())))
                .collect(Collectors.joining("\ncaused by "));
    }

    /** Returns each frame after a line break. */
    public static String of(StackTraceElement[] stack) {
        return Arrays.stream(stack)
                .takeWhile(frame -> !frame.getClassName().startsWith("io.balsa.sim."))
                .filter(frame -> !frame.getClassName().contains(".reflect."))
                .limit(MOST_FRAMES)
                .map(frame -> "\n  at " + frame.getClassName() + "." + frame.getMethodName() + "(" + frame.getFileName()
                        + ":" + frame.getLineNumber() + ")")
                .collect(Collectors.joining());
    }
}
