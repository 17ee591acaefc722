/** Has the exception for libraries that Balsa cannot run with. The checks are in {@code io.balsa.platform}. */
package io.balsa.config.system;
