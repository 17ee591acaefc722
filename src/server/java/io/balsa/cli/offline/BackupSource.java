package io.balsa.cli.offline;

import io.balsa.InternalApi;
import java.util.Iterator;
import java.util.function.Function;

/** The running cluster that the command line names, for the one verb of this package that may need it. */
@InternalApi
public interface BackupSource {
    /** Downloads a backup, and returns what the receiver makes of its pieces. */
    <T> T downloadBackup(Function<Iterator<byte[]>, T> receiver);
}
