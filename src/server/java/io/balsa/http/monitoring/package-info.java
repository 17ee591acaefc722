/**
 * The routes that show how a node is doing: health checks, metrics, findings, the event stream and the dashboard.
 * {@code EventListener} passes the events of the node to {@code EventRing} (the event stream), {@code monitor.Health}
 * (readiness) and {@code NodeMeters} (metrics).
 */
package io.balsa.http.monitoring;
