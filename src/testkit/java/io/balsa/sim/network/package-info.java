/**
 * {@link SimNetwork} delivers messages under {@link NetworkConditions}, and can cut each {@link SimRoute}. Checks see
 * the messages through a {@link SimNetwork.Tap}.
 */
package io.balsa.sim.network;
