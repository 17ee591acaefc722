/**
 * Finds the problems of a cluster, and says what to do next.
 *
 * <p>{@code DiagnosisCollector} asks every member, and keeps each outcome as a {@code ProbeResult}. {@code Diagnosis}
 * passes these to the checks, which return a {@code Finding} for each problem. {@code Thresholds} says from which value
 * on something is a problem. {@code src/site/markdown/contributing.md} has the steps for a new finding.
 */
package io.balsa.show.diagnosis;
