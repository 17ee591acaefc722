package io.balsa.launcher;

import com.typesafe.config.ConfigException;
import io.balsa.config.BadConfigException;
import io.balsa.config.host.MissingAddressException;
import io.balsa.http.HttpServer;
import io.balsa.machine.replica.PoisonCommandException;
import io.balsa.model.UnknownEntryException;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;
import io.balsa.tls.keys.UnusableFileException;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.remote.RemoteTransportException;

/** The exit codes of a node's process, for scripts and supervisors. */
enum NodeExitCode {
    /** The node was asked to stop, and has stopped in order. */
    OK(0),
    /** Bytes in the data folder that were known to be synced are wrong or missing. */
    CORRUPTION(5),
    /** The configuration cannot be used, or another process uses an address in it. */
    BAD_CONFIG(6),
    /**
     * The data folder belongs to another node, cluster or version, or to a running process; or its state needs an
     * engine or a heap that this process lacks.
     */
    REFUSED(7),
    /** A write or a sync has failed. Only a restart can find out what the disk holds. */
    STORAGE_FAILED(8),
    /** A bug in Balsa or in the state machine. */
    INTERNAL(70),
    /** This machine does not have the node's address yet, or cannot look up its name. A later start may succeed. */
    NO_ADDRESS(75);

    private final int code;

    NodeExitCode(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    /**
     * Returns the exit code for this failure, or for the first of its causes that has a code other than INTERNAL. What
     * a state machine has thrown does not count: a supervisor must start the node again after a poison command.
     */
    static NodeExitCode after(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            NodeExitCode exitCode = ofCauseAlone(cause);
            if (exitCode != INTERNAL || cause instanceof PoisonCommandException) {
                return exitCode;
            }
        }
        return INTERNAL;
    }

    private static NodeExitCode ofCauseAlone(Throwable cause) {
        boolean unreadable = cause instanceof ConfigException || cause instanceof ConfigurationException;
        boolean inUse = cause instanceof RemoteTransportException || cause instanceof HttpServer.AddressRefused;
        if (unreadable || inUse || cause instanceof BadConfigException || cause instanceof UnusableFileException) {
            return BAD_CONFIG;
        }
        if (cause instanceof CorruptionException) {
            return CORRUPTION;
        }
        if (cause instanceof FolderRefusedException || cause instanceof UnknownEntryException) {
            return REFUSED;
        }
        if (cause instanceof MissingAddressException) {
            return NO_ADDRESS;
        }
        return cause instanceof StorageException ? STORAGE_FAILED : INTERNAL;
    }
}
