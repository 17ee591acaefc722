/**
 * The way from a verb to its cluster. {@code ClusterAddresses} says where the nodes are, {@code Cluster} lists the
 * requests, and {@code RemoteCluster} sends them.
 */
package io.balsa.cli.cluster;
