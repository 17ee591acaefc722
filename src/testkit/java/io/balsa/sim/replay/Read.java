package io.balsa.sim.replay;

import java.io.Serializable;
import java.util.Collection;
import java.util.List;

/**
 * A read of a {@link Source} by the user's machine.
 *
 * @param subject the name of the property, variable or file; otherwise empty
 * @param call the method of the JDK that was called, such as {@code LocalDate.now}
 * @param stack the frames of the user's code and of its libraries, the innermost first
 * @param step the first one that made this read
 */
record Read(Source source, String subject, String call, List<StackTraceElement> stack, Step step)
        implements Serializable {
    /** A deep stack is shown by so many frames of each end: the read is at one end, and the handler at the other. */
    private static final int FRAMES_AT_AN_END = 6;

    /** Returns the word that allows this read. */
    String name() {
        return source.isAllowedBySubject() ? subject : call;
    }

    /** Returns the same for all reads of one thing by one line. */
    String place() {
        return source + " " + name() + " " + stack.get(0);
    }

    /** @param allowed names of reads, classes and packages */
    boolean isAmong(Collection<String> allowed) {
        return allowed.stream()
                .anyMatch(word -> word.equals(name()) || stack.stream().anyMatch(frame -> isIn(frame, word)));
    }

    private static boolean isIn(StackTraceElement frame, String classOrPackage) {
        return (frame.getClassName().replace('$', '.') + ".").startsWith(classOrPackage.replace('$', '.') + ".");
    }

    String describe() {
        int outer = stack.size() - FRAMES_AT_AN_END;
        String frames = outer <= FRAMES_AT_AN_END
                ? text(0, stack.size())
                : text(0, FRAMES_AT_AN_END) + "\n  ..." + text(outer, stack.size());
        return source.words + (subject.isEmpty() ? "" : " " + subject) + ", with " + call + frames;
    }

    private String text(int from, int to) {
        return StackText.of(stack.subList(from, to).toArray(StackTraceElement[]::new));
    }
}
