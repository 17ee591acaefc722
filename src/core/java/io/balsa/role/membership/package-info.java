/**
 * Decisions about the members of a cluster (§6, thesis §4), without actors and clocks. {@code role.Reconfiguration}
 * carries them out on a leader.
 */
@InternalApi
package io.balsa.role.membership;

import io.balsa.InternalApi;
