/**
 * The routes for keys, commands, locks and the cluster. Each {@code *Routes} class has the handlers of one subject.
 */
package io.balsa.http.api;
