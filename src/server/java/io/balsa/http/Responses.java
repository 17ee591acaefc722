package io.balsa.http;

import io.balsa.show.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Creates responses. No cache may store them, because they describe one moment. */
final class Responses {
    static final int OK = 200;
    static final int CREATED = 201;
    static final int NO_CONTENT = 204;
    static final int NOT_MODIFIED = 304;

    private static final ContentType PROBLEM = ContentTypes.parse("application/problem+json");

    private Responses() {}

    static HttpResponse json(Object document) {
        return json(OK, document);
    }

    static HttpResponse json(int status, Object document) {
        return bytes(status, ContentTypes.APPLICATION_JSON, Json.encode(document));
    }

    static HttpResponse problem(int status, Object document) {
        return bytes(status, PROBLEM, Json.encode(document));
    }

    static HttpResponse octets(byte[] value) {
        return bytes(OK, ContentTypes.APPLICATION_OCTET_STREAM, value);
    }

    static HttpResponse text(String text) {
        return bytes(OK, ContentTypes.TEXT_PLAIN_UTF8, text.getBytes(StandardCharsets.UTF_8));
    }

    static HttpResponse bytes(int status, ContentType type, byte[] body) {
        return empty(status).withEntity(HttpEntities.create(type, body));
    }

    /** Returns a file of the jar, by its path from this package. */
    static byte[] resource(String name) {
        try (InputStream file = Responses.class.getResourceAsStream(name)) {
            return Objects.requireNonNull(file, name + " is not in the jar").readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static HttpResponse empty(int status) {
        return with(HttpResponse.create().withStatus(status), "Cache-Control", "no-store");
    }

    /** Adds an index: that of a command, or the last one that was applied to the state that was read. */
    static HttpResponse at(long index, HttpResponse response) {
        return with(response, "Raft-Index", Long.toString(index));
    }

    static HttpResponse with(HttpResponse response, String header, String value) {
        return response.addHeader(RawHeader.create(header, value));
    }
}
