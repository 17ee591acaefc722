/**
 * Tests for programs that use Balsa.
 *
 * <p>{@link MachineTestKit} tests the handlers of a typed machine, one command at a time and without a cluster.
 *
 * <p>{@link Simulation} tests a state machine: it runs many faults in virtual time, and repeats a failure from its
 * seed. {@link io.balsa.testkit.TestCluster} tests the code around the machine: it runs real nodes in the JVM of the
 * test, with files, sockets and threads, and the test chooses the faults. {@link io.balsa.testkit.TestClusterExtension}
 * starts and closes such a cluster for JUnit 5. No other class needs JUnit.
 */
package io.balsa.testkit;
