/**
 * Finds the mistakes in a configuration file that HOCON accepts without a word: a missing include, or a path
 * that only a shell would expand. The classes return what they find, and
 * {@code config} reports it with the other problems.
 */
package io.balsa.config.file;
