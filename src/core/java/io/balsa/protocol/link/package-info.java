/** The links from one server to another. Each link sends in one direction; answers take the receiver's own link. */
package io.balsa.protocol.link;
