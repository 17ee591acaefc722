/**
 * The state behind linearizable and lease reads (§8, thesis §6.4), without actors and clocks: the reads that wait on a
 * leader or follower, the leader's lease, the promise of a voter that the lease relies on, and the age of a server's
 * state.
 */
@InternalApi
package io.balsa.role.read;

import io.balsa.InternalApi;
