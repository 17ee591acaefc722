/**
 * Runs the state machine of a user: {@link MachineSimulation} is behind {@code testkit.Simulation}. Each seed is a
 * {@link MachineRun} of a {@link MachineCluster}, with {@link GeneratedLoad} and {@link MachineFaults}. {@link
 * StepRecorder} notes what the machines do, and {@link MachineHistory} what the clients see. The package {@code replay}
 * then repeats these steps without a cluster.
 *
 * <p>For a typed machine, {@link Waiters} follow its stashed commands and a {@link SimulatedReader} reads its events,
 * both with the production typed clients. Each of these programs runs in a {@link RecordedClient}. The package {@code
 * effects} checks what the cluster tells their clients.
 */
package io.balsa.sim.machine;
