/**
 * How Jackson is set up for typed state machines. Replicas compare the bytes, and logs keep them, so the same value
 * must have the same JSON in every process and in every later version.
 */
package io.balsa.typed.json;
