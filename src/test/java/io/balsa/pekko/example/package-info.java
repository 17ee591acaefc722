/** Programs to read and to copy. They run with {@code balsa-example.conf}. */
package io.balsa.pekko.example;
