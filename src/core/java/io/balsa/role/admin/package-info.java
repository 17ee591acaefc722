/**
 * What a server answers operators, and shows of a leader.
 */
package io.balsa.role.admin;
