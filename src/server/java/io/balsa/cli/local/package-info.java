/**
 * Clusters of real processes on this machine, for programs that kill and restart their nodes, such as
 * {@code bin/demo.sh}.
 */
package io.balsa.cli.local;
