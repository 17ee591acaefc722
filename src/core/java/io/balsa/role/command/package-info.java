/**
 * Which commands of clients a leader takes, and their way into the log (§5.3, §8).
 */
package io.balsa.role.command;
