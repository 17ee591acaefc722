package io.balsa.protocol;

/**
 * Every message that a server can receive. Each role states for every kind of message whether it handles or ignores it.
 */
public sealed interface RaftMessage permits Rpc, Hello, Pulse, ClientRequest, AdminRequest, Local {}
