package io.balsa.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class ProcessTreeTest {
    private final ProcessTree tree = new ProcessTree();

    @Test
    void aJvmCountsOnceAndKeepsItsProcessorTimeWhenItHasEnded() throws Exception {
        int jvms = tree.jvms();
        long before = ofOthers();
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process child =
                new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Busy.class.getName()).start();
        try {
            assertThat(child.getInputStream().read()).isEqualTo('!');
            assertThat(tree.jvms()).isEqualTo(jvms + 1);
        } finally {
            assertThat(child.destroyForcibly().waitFor(1, TimeUnit.MINUTES)).isTrue();
        }

        assertThat(tree.jvms()).isEqualTo(jvms + 1);
        assertThat(ofOthers() - before).isGreaterThan(Busy.WORK.toMillis() / 2);
    }

    private long ofOthers() {
        return tree.processorMillis() - Busy.used().toMillis();
    }

    /** Uses some processor time, says so, and waits. */
    static final class Busy {
        static final Duration WORK = Duration.ofMillis(400);

        private Busy() {}

        static Duration used() {
            return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        }

        public static void main(String... args) throws Exception {
            while (used().compareTo(WORK) < 0) {
                Thread.onSpinWait();
            }
            System.out.println('!');
            System.exit(System.in.read());
        }
    }
}
