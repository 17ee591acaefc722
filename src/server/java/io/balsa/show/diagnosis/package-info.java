/** Finds the problems of a cluster, and what to do next: asks every member and compares the answers. */
@InternalApi
package io.balsa.show.diagnosis;

import io.balsa.InternalApi;
