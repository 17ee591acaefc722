/**
 * The program of {@code bin/bench.sh}. It starts a cluster of each system, warms it up, and puts the same load on
 * one cluster after the other. {@code library} has the systems that a program embeds, and {@code server} those that it
 * connects to. {@code shards} and {@code interfaces} compare Balsa with itself. {@code run} has the processes, delays
 * and turns of all suites.
 */
package io.balsa.peers;
