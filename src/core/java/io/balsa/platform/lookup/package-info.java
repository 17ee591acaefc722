/** Looks up host names, and finds the addresses and the name of this machine. */
package io.balsa.platform.lookup;
