package io.balsa.http.handler;

import io.balsa.InternalApi;
import io.balsa.show.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Creates responses. No cache may store them, because they describe one moment. */
@InternalApi
public final class Responses {
    public static final int OK = 200;
    public static final int CREATED = 201;
    public static final int NO_CONTENT = 204;
    public static final int NOT_MODIFIED = 304;

    private static final ContentType PROBLEM = ContentTypes.parse("application/problem+json");

    private Responses() {}

    public static HttpResponse json(Object document) {
        return json(OK, document);
    }

    public static HttpResponse json(int status, Object document) {
        return bytes(status, ContentTypes.APPLICATION_JSON, Json.encode(document));
    }

    static HttpResponse problem(int status, Object document) {
        return bytes(status, PROBLEM, Json.encode(document));
    }

    public static HttpResponse octets(byte[] value) {
        return bytes(OK, ContentTypes.APPLICATION_OCTET_STREAM, value);
    }

    public static HttpResponse bytes(int status, ContentType type, byte[] body) {
        return empty(status).withEntity(HttpEntities.create(type, body));
    }

    /** Returns a file of the jar, by its path from {@code io/balsa/http}. */
    public static byte[] resource(String name) {
        try (InputStream file = Responses.class.getResourceAsStream("/io/balsa/http/" + name)) {
            return Objects.requireNonNull(file, name + " is not in the jar").readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static HttpResponse empty(int status) {
        return with(HttpResponse.create().withStatus(status), "Cache-Control", "no-store");
    }

    /** Adds an index: that of a command, or the last one that was applied to the state that was read. */
    public static HttpResponse at(long index, HttpResponse response) {
        return with(response, "Raft-Index", Long.toString(index));
    }

    public static HttpResponse with(HttpResponse response, String header, String value) {
        return response.addHeader(RawHeader.create(header, value));
    }
}
