package io.balsa.peers.library;

import java.util.concurrent.CompletionStage;

/** One running node of a library. Its class has a public constructor that takes a {@code Place}. */
public interface Library {
    /** Completes when the command is synced on a majority, and applied here. */
    CompletionStage<?> submit(byte[] command) throws Exception;

    boolean isLeader();
}
