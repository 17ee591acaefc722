package io.balsa.platform;

import io.balsa.InternalApi;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.Version;
import org.slf4j.LoggerFactory;

/**
 * Decides whether Balsa runs with the Pekko on the class path. A version that is newer than the tested ones is judged
 * by what it has, and not by its number.
 */
@InternalApi
public final class PekkoVersions {
    /** The versions of Pekko that Balsa is tested with, as its messages name them. */
    public static final String RANGE = "Pekko 1.1 to Pekko 1.7";

    /** Leads to every class of a node or a client. It is a name, because this package must not import it. */
    static final String FRONT_DOOR = "io.balsa.Raft";

    private static final Pattern TESTED = Pattern.compile("1\\.[1-7]\\..*");
    private static final Pattern OLDER = Pattern.compile("(0|1\\.0)\\..*");
    private static final boolean IS_TESTED = isTested(Version.current());
    private static final int MOST_NAMES = 10;

    private static final String TOO_OLD = "Balsa needs " + RANGE + ", and the class path has Pekko %s. With this one,"
            + " Balsa cannot check the data that arrives at its port, so a few bytes could end the process. Upgrade all"
            + " artifacts of Pekko to one version of that range";
    private static final String LACKS = "Balsa is tested with " + RANGE + ", and the class path has Pekko %s, which"
            + " lacks or has changed %s. Use one version of that range for all artifacts of Pekko, or a newer Balsa";

    /** What an untested Pekko lacks. It is determined once, because that takes some time. */
    private static final class Untested {
        /** Only a protection that can be turned off needs this class, and it has a self-test. */
        private static final String STREAMS = PekkoInternals.Streams.class.getName();

        private static final List<String> MISSING = missing(new Linkage(FRONT_DOOR, name -> !name.equals(STREAMS)));
        private static final boolean STREAMS_LINK =
                new Linkage(STREAMS, name -> false).missing().isEmpty();

        static {
            LoggerFactory.getLogger(PekkoVersions.class)
                    .warn("Balsa is tested with {}, and not with Pekko {}", RANGE, Version.current());
        }
    }

    private PekkoVersions() {}

    /**
     * Checks the Pekko on the class path.
     *
     * @param refusal creates the exception from the reason, when Pekko is too old or lacks what Balsa uses
     */
    public static void requireSupported(Function<String, IllegalStateException> refusal) {
        if (IS_TESTED) {
            return;
        }
        if (OLDER.matcher(Version.current()).matches()) {
            throw refusal.apply(TOO_OLD.formatted(Version.current()));
        }
        requireComplete(Version.current(), Untested.MISSING, refusal);
    }

    /** Returns whether this Pekko has what {@link PekkoInternals.Streams} uses. */
    public static boolean streamsLink() {
        return IS_TESTED || Untested.STREAMS_LINK;
    }

    /** Returns whether Balsa is tested with the Pekko on the class path. */
    public static boolean isTested() {
        return IS_TESTED;
    }

    static boolean isTested(String version) {
        return TESTED.matcher(version).matches();
    }

    /** A check that could read no class of Balsa has shown nothing. */
    static List<String> missing(Linkage linkage) {
        return linkage.reached().isEmpty()
                ? List.of("what Balsa cannot tell, because it cannot read its own class files")
                : linkage.missing();
    }

    static void requireComplete(String version, List<String> missing, Function<String, IllegalStateException> refusal) {
        if (!missing.isEmpty()) {
            String names = String.join(", ", missing.stream().limit(MOST_NAMES).toList());
            String more = missing.size() > MOST_NAMES ? " and " + (missing.size() - MOST_NAMES) + " more" : "";
            throw refusal.apply(LACKS.formatted(version, names + more));
        }
    }
}
