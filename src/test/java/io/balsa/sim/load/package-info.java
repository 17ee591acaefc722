/**
 * The clients of a run, which {@link ClientPopulation} starts. {@link RealClientLoad} uses the production client's
 * actor, and the {@link Programs} its public API, such as a subscription and the administration. The other clients
 * speak the protocol themselves.
 */
package io.balsa.sim.load;
