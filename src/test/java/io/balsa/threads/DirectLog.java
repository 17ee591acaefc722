package io.balsa.threads;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Writes each line in the JVM of the tests on the thread that logs it. So a test that captures lines has those of its
 * own steps at once, and none of an earlier test. Processes, and the tests of {@link LogQueue}, use a real queue.
 */
public final class DirectLog implements TestExecutionListener {
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        LogQueue.share(new LogQueue(Runnable::run) {
            @Override
            public void add(LogLine line) {
                line.backend().accept(line.text());
            }

            @Override
            public boolean isWriter() {
                return true;
            }
        });
    }
}
