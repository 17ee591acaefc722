package io.balsa.protocol.reply;

/**
 * The versions of one state machine on one node.
 *
 * @param machine its name, or {@link Digests#MAIN}
 * @param played the version of the cluster, as far as the node knows it
 * @param oldest the oldest version that the node's code supports
 * @param newest the newest one
 */
public record MachineVersion(String machine, int played, int oldest, int newest) {}
