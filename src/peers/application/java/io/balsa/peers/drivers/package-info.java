/**
 * The client of the suite {@code interfaces}. {@code Operations} has each operation once, with the check of its result,
 * and each {@code Driver} translates the requests for one interface.
 */
package io.balsa.peers.drivers;
