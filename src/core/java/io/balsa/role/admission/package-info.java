/**
 * Which peers and clients a server listens to, and what it tells its peers of itself in its greetings.
 */
package io.balsa.role.admission;
