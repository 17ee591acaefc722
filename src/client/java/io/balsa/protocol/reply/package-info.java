/**
 * The answers of servers to clients and operators. Programs read these records but do not create them, because a later
 * version may add components.
 */
package io.balsa.protocol.reply;
