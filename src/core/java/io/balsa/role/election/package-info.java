/**
 * Which server leads: when a follower campaigns, how votes are counted (§5.2), and when a leader steps down (thesis
 * §6.2) or hands over (thesis §3.10).
 */
package io.balsa.role.election;
