/**
 * A {@link Cluster} has all checks, and a test controls it step by step. {@link ClusterAdmin} is its operator. A {@link
 * SingleServer} is one server whose peers' messages the test sends. A {@link ProgramProcess} has the production client,
 * and an {@link ApiProgram} calls its public API.
 */
package io.balsa.sim.cluster;
