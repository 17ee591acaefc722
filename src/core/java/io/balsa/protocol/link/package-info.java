/** The links from one server to another. Each link sends in one direction; answers take the receiver's own link. */
@InternalApi
package io.balsa.protocol.link;

import io.balsa.InternalApi;
