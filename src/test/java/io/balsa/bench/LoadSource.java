package io.balsa.bench;

import io.balsa.cli.bench.LoadResult;
import io.balsa.cli.local.LocalFailure;
import java.io.IOException;
import java.util.OptionalLong;

/** Sends the commands of a load. */
interface LoadSource extends AutoCloseable {
    /**
     * The result of a run.
     *
     * @param allocated bytes that the process has allocated meanwhile in which the load and a server run; empty when
     *     only clients run in it, or when the JVM does not count them
     */
    record Outcome(LoadResult loadResult, OptionalLong allocated) {}

    Outcome run(LoadSpec loadSpec) throws IOException, LocalFailure;

    @Override
    void close();
}
