package io.balsa.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.config.HttpSettings;
import io.balsa.config.NodeConfig;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;

/** Configures Pekko's HTTP layer from {@code raft.http}. */
final class PekkoHttpSettings {
    private PekkoHttpSettings() {}

    /**
     * Returns the settings. Pekko's own request timeout is off: each request has limits of its own, which
     * end with a {@link HttpProblem}. The parser of a connection caches only the few values that are slow to parse.
     */
    static ServerSettings of(NodeConfig config, ActorSystem<?> system) {
        HttpSettings.Limits limits = config.http().limits();
        Map<String, Integer> cached =
                Map.of("default", 0, "User-Agent", 0, "Host", 1, "Content-Type", 2, "Connection", 3);
        Config own = ConfigFactory.parseMap(Map.ofEntries(
                Map.entry("server-header", "balsa"),
                Map.entry("request-timeout", "infinite"),
                Map.entry("parsing.header-cache", cached),
                Map.entry("transparent-head-requests", "off"),
                Map.entry("raw-request-uri-header", "on"),
                // HTTP/1.0 needs no Host, and load balancers send none.
                Map.entry("default-host-header", "localhost"),
                Map.entry("parsing.max-uri-length", limits.headerBytes()),
                Map.entry("parsing.max-header-value-length", limits.headerBytes()),
                Map.entry("parsing.max-header-count", limits.headers()),
                Map.entry(
                        "parsing.tls-session-info-header",
                        config.http().access().tls()),
                Map.entry("parsing.modeled-header-parsing", "off"),
                Map.entry("parsing.illegal-header-warnings", "off"),
                Map.entry("parsing.error-logging-verbosity", "off"),
                Map.entry("parsing.error-handler", ParserErrors.class.getName()),
                Map.entry("parsing.max-chunk-size", limits.bodyBytes()),
                Map.entry("parsing.max-content-length", limits.bodyBytes())));
        return ServerSettings.create(
                own.atPath("pekko.http.server").withFallback(system.settings().config()));
    }

    /** Answers requests that Pekko's parser rejects, because they are malformed or too large, with a problem too. */
    static final class ParserErrors extends ParsingErrorHandler {
        /** Pekko reads the instance from this field. */
        public static final ParserErrors MODULE$ = new ParserErrors();

        private ParserErrors() {}

        @Override
        public HttpResponse handle(
                StatusCode status,
                ErrorInfo error,
                LoggingAdapter log,
                org.apache.pekko.http.scaladsl.settings.ServerSettings settings) {
            ProblemType type = switch (status.intValue()) {
                case 408 -> ProblemType.TIMEOUT;
                case 413 -> ProblemType.TOO_LARGE;
                case 414 -> ProblemType.TARGET_TOO_LONG;
                case 431 -> ProblemType.HEAD_TOO_LARGE;
                case 501 -> isHttp2(error) ? ProblemType.UNSUPPORTED_VERSION : ProblemType.UNKNOWN_METHOD;
                case 505 -> ProblemType.UNSUPPORTED_VERSION;
                default -> ProblemType.BAD_REQUEST;
            };
            return HttpProblem.of(type, detail(type, error)).toResponse(Optional.empty());
        }

        /** A connection of HTTP/2 begins like a request with the method PRI (RFC 9113, section 3.4). */
        private static boolean isHttp2(ErrorInfo unknownMethod) {
            return unknownMethod.detail().equals("PRI");
        }

        private static String detail(ProblemType type, ErrorInfo error) {
            return switch (type) {
                case UNSUPPORTED_VERSION -> "send HTTP/1.1";
                case UNKNOWN_METHOD ->
                    error.detail() + " is not a supported method; send GET, HEAD, PUT, POST, DELETE or OPTIONS";
                default -> error.summary();
            };
        }
    }
}
