/** The driver of Dongting. It is compiled only if Dongting is in the local Maven repository. */
package io.balsa.peers.dongting;
