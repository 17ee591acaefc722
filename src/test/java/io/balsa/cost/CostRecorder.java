package io.balsa.cost;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Writes a line for each class of tests into the folder that {@code -Dbalsa.costs} names: its name, its milliseconds,
 * those of processor time, and the JVMs that it has started. JUnit finds this class as a service.
 */
public final class CostRecorder implements TestExecutionListener {
    private static final Optional<Path> FOLDER = Optional.ofNullable(System.getProperty("balsa.costs"))
            .filter(folder -> !folder.isEmpty())
            .map(Path::of);

    /** One for the whole JVM, because Surefire makes a listener for each class. */
    private static final ProcessTree TREE = new ProcessTree();

    static {
        FOLDER.ifPresent(folder -> TREE.watch());
    }

    private long beganAt;
    private long processorBefore;
    private int jvmsBefore;

    @Override
    public void executionStarted(TestIdentifier test) {
        if (FOLDER.isPresent() && outerClass(test).isPresent()) {
            beganAt = System.nanoTime();
            processorBefore = TREE.processorMillis();
            jvmsBefore = TREE.jvms();
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        FOLDER.ifPresent(folder -> outerClass(test).ifPresent(name -> write(folder, name)));
    }

    private void write(Path folder, String name) {
        String line = String.format(
                Locale.ROOT,
                "%s %d %d %d%n",
                name,
                (System.nanoTime() - beganAt) / 1_000_000,
                TREE.processorMillis() - processorBefore,
                TREE.jvms() - jvmsBefore);
        try {
            Path file = Files.createDirectories(folder)
                    .resolve(ProcessHandle.current().pid() + ".txt");
            Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static Optional<String> outerClass(TestIdentifier test) {
        // Nested classes, and the rows of a parameterized class, lie deeper than the engine and its class.
        return test.getSource()
                .filter(ClassSource.class::isInstance)
                .map(source -> ((ClassSource) source).getClassName())
                .filter(name -> test.getUniqueIdObject().getSegments().size() == 2);
    }
}
