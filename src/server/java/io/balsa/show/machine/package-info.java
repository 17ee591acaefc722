/**
 * The requests, replies and events of typed machines as JSON, for the command line and for HTTP. Neither has the
 * machine's classes. They pass the JSON on byte for byte, so no number loses a digit.
 */
package io.balsa.show.machine;
