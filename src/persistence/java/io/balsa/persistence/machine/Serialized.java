package io.balsa.persistence.machine;

import io.balsa.InternalApi;

/** An object of the application, as one of its Pekko serializers has written it. */
@InternalApi
public record Serialized(int serializer, String manifest, byte[] bytes) {
    int size() {
        return manifest.length() + bytes.length;
    }
}
