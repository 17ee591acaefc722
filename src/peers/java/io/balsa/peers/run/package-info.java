/** What all suites need: their options, processes, delays, and the turns with their tables. */
package io.balsa.peers.run;
