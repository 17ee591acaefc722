/** The log of the command line, which starts only when there is something to write. */
@InternalApi
package io.balsa.cli.logging;

import org.apache.pekko.annotation.InternalApi;
