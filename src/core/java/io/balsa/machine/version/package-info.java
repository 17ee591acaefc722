/**
 * The versions of state machines. {@code SupportedVersions} says which ones a server's code can run, and {@code
 * VersionChanges} keeps each machine at the version of the log. {@code RecordedSchemas} and {@code ReplayCheck} refuse
 * typed code that has changed without a new version.
 */
package io.balsa.machine.version;
