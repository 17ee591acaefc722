/**
 * Measurements of a running node. Each sync, batch and message of a peer costs a few additions. The metrics over HTTP
 * and the status read them on request. This package depends on no other package of Balsa, so that all others can use
 * it.
 */
package io.balsa.measure;
