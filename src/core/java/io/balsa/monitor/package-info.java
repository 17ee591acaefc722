/**
 * The health and the metrics of a node, for its own HTTP server and for a framework that runs the node.
 *
 * <p>{@link io.balsa.monitor.Health} and {@link io.balsa.monitor.RaftEventCounts} need no library. {@link
 * io.balsa.monitor.RaftMeters} needs Micrometer, and {@link io.balsa.monitor.HistogramExporter} the client of
 * Prometheus. The core itself loads neither, so both are optional.
 *
 * <p>To add a metric: {@code RaftMeters} has three ways, one for each source. Use {@code statusGauge} for a value of
 * the node's status, {@code counter} for an event, and {@code io.balsa.measure.Measures} for what happens to every
 * command. Then describe the metric in {@code metrics.md}. {@code MetricsTest} and {@code MonitoringTest} compare them.
 */
package io.balsa.monitor;
