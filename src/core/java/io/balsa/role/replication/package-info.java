/**
 * Log replication (§5.3, Figure 13). A leader makes entries in {@code LeaderLog}, sends them in {@code Replication},
 * and learns from {@code Followers}, each with its {@code Progress}, what a quorum has.
 */
package io.balsa.role.replication;
