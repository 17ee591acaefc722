/** Has the exception for an address that this host lacks. The search is in {@code io.balsa.startup}. */
package io.balsa.config.host;
