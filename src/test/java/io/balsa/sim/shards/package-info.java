/** Simulated nodes that run shards beside the main group, and the checks that each shard has one history. */
package io.balsa.sim.shards;
