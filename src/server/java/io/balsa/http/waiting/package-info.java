/**
 * Requests that wait for a lock or a change. {@code WaitingRequests} limits their number, {@code WaitLimit} repeats the
 * query of one of them, and {@code ReadLimiter} keeps thousands from reading at the same time.
 */
package io.balsa.http.waiting;
