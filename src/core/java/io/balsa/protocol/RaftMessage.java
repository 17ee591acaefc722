package io.balsa.protocol;

import io.balsa.LowLevel;

/**
 * Every message that a server can receive. Each role states for every kind of message whether it handles or ignores it.
 */
@LowLevel
public sealed interface RaftMessage permits Rpc, Hello, Pulse, ClientRequest, AdminRequest, Local {}
