/**
 * The program of {@code bin/compare.sh}. It starts a cluster of each system, warms it up, and puts the same load on
 * one cluster after the other. {@code library} has the systems that a program embeds, {@code server} those that it
 * connects to, and {@code run} the processes, delays and turns of both.
 */
package io.balsa.peers;
