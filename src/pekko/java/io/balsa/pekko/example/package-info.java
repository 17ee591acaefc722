/** Programs to read and to copy. They run with {@code balsa-example.conf}, and are no part of the API. */
@InternalApi
package io.balsa.pekko.example;

import io.balsa.InternalApi;
