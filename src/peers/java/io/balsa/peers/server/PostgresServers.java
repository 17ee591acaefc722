package io.balsa.peers.server;

import io.balsa.peers.run.Child;
import io.balsa.peers.run.Nodes;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Subject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A new primary of PostgreSQL, which commits only what its standby has synced. */
final class PostgresServers extends Nodes {
    /** PostgreSQL refuses to run as root. If the namespace has no other user, its root is not the host's root. */
    private static final String AS_NOBODY = """
            if chown nobody . 2>/dev/null; then
                exec setpriv --reuid=nobody --regid=nogroup --clear-groups sh -ec "$0"
            fi
            exec unshare --map-user=nobody sh -ec "$0"
            """;

    private static final String PRIMARY = "initdb -D data -U postgres -A trust -E UTF8 --no-locale --no-sync\n";

    private static final String STANDBY = """
            until pg_isready -q; do sleep 0.2; done
            pg_basebackup -D data --write-recovery-conf --checkpoint=fast
            """;

    /** The cache holds all data of a run, and the log is large enough for few checkpoints. */
    private static final String SERVER = """
            exec postgres -D data -c fsync=on -c synchronous_commit=on -c 'synchronous_standby_names=*' \
            -c shared_buffers=1GB -c max_wal_size=4GB -c dynamic_shared_memory_type=sysv -k '' -h\s""";

    private final Path programs;

    PostgresServers(Subject subject) throws IOException {
        super(subject, 2);
        this.programs = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
                .flatMap(Stream::of)
                .filter(version -> new File(version, "bin/postgres").canExecute())
                .max(Comparator.naturalOrder())
                .map(version -> version.toPath().resolve("bin"))
                .orElseThrow(() ->
                        new IOException("/usr/lib/postgresql has no server; install Debian's package postgresql"));
    }

    @Override
    protected ProcessBuilder command(Place place) {
        return shell(place, AS_NOBODY, (place.number() == 1 ? PRIMARY : STANDBY) + SERVER + place.host());
    }

    /** The primary counts as the leader only while its standby is synchronous. */
    @Override
    protected boolean leads(Place place) throws IOException, InterruptedException {
        String ask = "psql -XAtc \"$0\" || true";
        return place.number() == 1
                && new Child("psql", shell(place, ask, "SELECT sync_state FROM pg_stat_replication"))
                        .awaitSuccess()
                        .equals("sync");
    }

    /** Runs a script whose clients connect to the primary, whatever the user's environment says. */
    private ProcessBuilder shell(Place place, String script, String argument) {
        ProcessBuilder command = new ProcessBuilder("sh", "-ec", script, argument);
        command.environment().clear();
        command.environment().put("PATH", programs + ":" + System.getenv("PATH"));
        command.environment().put("PGHOST", place.all().get(0).host());
        command.environment().put("PGPORT", Integer.toString(place.port()));
        command.environment().put("PGUSER", "postgres");
        return command.directory(place.folder().toFile());
    }
}
