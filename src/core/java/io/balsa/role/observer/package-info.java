/**
 * What a server shows of itself: events for the trace and for applications, and its state for tests.
 */
package io.balsa.role.observer;
