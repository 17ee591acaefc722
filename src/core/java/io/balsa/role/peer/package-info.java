/**
 * The links to other servers: whether each is heard, how slow it is, and what it has said last.
 */
package io.balsa.role.peer;
