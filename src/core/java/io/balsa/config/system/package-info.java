/** Refuses libraries that Balsa cannot run with: by their version, and by self-tests of their internals. */
package io.balsa.config.system;
