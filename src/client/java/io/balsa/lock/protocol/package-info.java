/** The commands, queries and replies of the lock machine, with their bytes. Start with {@code LockCommand}. */
package io.balsa.lock.protocol;
