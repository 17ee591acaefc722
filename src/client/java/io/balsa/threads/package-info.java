/**
 * Balsa's own threads. {@code TimerThread} and {@code OwnThreads} stand in for those that the JDK shares with the
 * program (decision 31). {@code LogQueue} has the only thread that waits for the logging backend; classes get their
 * loggers from {@code QueuedLogger}, and the client from {@code Log}.
 * The client reaches threads and the clock only through its {@code ClientEnvironment}.
 */
package io.balsa.threads;
