/**
 * A node as a process of its own: what {@code bin/node.sh} runs.
 *
 * <p>Begin with {@link io.balsa.launcher.Main}; {@code NodeCommand} has the options. A start has four steps:
 *
 * <ol>
 *   <li>{@code NodeStarter} loads the configuration, checks the data folder and builds the raft actor's dependencies.
 *   <li>{@code NodeRuntime} starts the actor system and waits for its end. Its shutdown hook stops the node in order:
 *       the leader transfers its leadership, the journal syncs, the process exits.
 *   <li>{@link io.balsa.node.Guardian} is the first actor. It spawns the raft actor and the HTTP server, ends when one
 *       of them fails, and reports to {@code StandaloneNode}.
 *   <li>{@code FailureReport} logs a failure once, with the next step from {@code FailureHint}.
 * </ol>
 *
 * <p>{@code bin/node.sh --dev} takes the configuration from {@code DevelopmentNode} instead of a file, and
 * {@code FirstSteps} prints how to use this node. {@code HealthCheck} is a program of its own, for the container image.
 *
 * <p>{@code ExitReason} keeps the first reason for the end, and {@code NodeExitCode} is the number that the process
 * returns for it. {@code troubleshooting.md} of the manual explains these numbers to operators.
 */
package io.balsa.launcher;
