/** How a verb ends without success: a {@code Failure} has the message, the hint and the {@code ClientExitCode}. */
package io.balsa.cli.failure;
