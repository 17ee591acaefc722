/** Splits the lines of a script or prompt into words, as a POSIX shell does. Begin with {@code ShellWords}. */
package io.balsa.cli.script;
