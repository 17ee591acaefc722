/**
 * Who may send a request. {@code Authenticator} checks tokens and certificates, and {@code AuditLog} records
 * administrators and refusals. {@code CrossOriginPolicy} decides which pages may read a response: those from the
 * {@code HttpAddresses} of the members.
 */
package io.balsa.http.access;
