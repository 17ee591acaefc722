package io.balsa.config.file;

import io.balsa.InternalApi;
import java.util.regex.Pattern;

/**
 * Recognizes environment variables that Kubernetes sets for each Service, and Docker for each linked container. Those
 * of a Service named {@code raft-http} look like settings of a node: {@code RAFT_HTTP_PORT} is {@code
 * tcp://10.96.0.12:8051}.
 */
@InternalApi
public final class ServiceLinks {
    private static final Pattern ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");
    private static final String PROTOCOL = "_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?";

    /** Names that belong to no setting. */
    private static final Pattern COMPANION =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT_[0-9]+" + PROTOCOL + ")");

    private ServiceLinks() {}

    /** Returns whether a variable is one of these. A port that the user has set is a number. */
    public static boolean isOne(String name, String value) {
        boolean port = name.endsWith("_PORT") && ADDRESS.matcher(value).matches();
        return port || COMPANION.matcher(name).matches();
    }
}
