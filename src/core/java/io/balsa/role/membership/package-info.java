/**
 * Changes of the members (§6, thesis §4). {@link io.balsa.role.membership.Reconfiguration} carries them out on a
 * leader. The other classes make its decisions, and need neither an actor nor a clock.
 */
package io.balsa.role.membership;
