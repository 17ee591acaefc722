/**
 * Finds the mistakes in a configuration file that HOCON accepts or explains badly: a missing include, a repeated key, a
 * path that only a shell would expand, a wrong encoding, a misspelled name. The classes return what they find, and
 * {@code config} reports it with the other problems.
 */
package io.balsa.config.file;
