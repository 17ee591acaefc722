/**
 * Finds the problems of a cluster, and says what to do next.
 *
 * <p>{@code DiagnosisCollector} asks every member, and keeps each outcome as a {@code ProbeResult}. {@code Diagnosis}
 * passes these to the checks, which return a {@code Finding} for each problem. {@code Thresholds} says from which value
 * on something is a problem.
 *
 * <p>A new finding is a constant of {@code Finding.Kind}, whose comment becomes its row in the manual, and a check. An
 * alarm needs no check, because it becomes the finding of the same name. An alert in {@code alerts.yml} needs a comment
 * {@code # finding:} or {@code # manual:}, unless it watches an alarm.
 */
package io.balsa.show.diagnosis;
