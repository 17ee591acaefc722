/**
 * The border to Pekko's internals, and the refusal of libraries that Balsa cannot run with.
 *
 * <p>Only {@code PekkoInternals} names internals. {@code PekkoVersions} has {@code Linkage} look for missing methods in
 * a Pekko that was not tested, and each protection shows with a {@code transport.SelfTest} that it works. {@code
 * SleepingScheduler} replaces the timers of Pekko, and {@code MessageSerializer} reads Balsa's messages strictly.
 *
 * <p>The package {@code lookup} resolves host names.
 */
package io.balsa.platform;
