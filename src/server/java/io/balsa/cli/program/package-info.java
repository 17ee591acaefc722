/**
 * Starts and ends the processes of the program that {@code lock} or {@code elect} runs.
 *
 * <p>Begin with {@code GuardedProgram}, which runs the program for as long as the client holds the lock.
 * {@code CallerContext} gives the program what the caller gave to the client. {@code ProgramProcesses} finds and
 * ends its processes, {@code StopLimits} says when they are killed, and {@code Watchdog} ends them if the client dies.
 */
package io.balsa.cli.program;
