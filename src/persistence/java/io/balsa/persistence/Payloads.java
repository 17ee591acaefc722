package io.balsa.persistence;

import io.balsa.persistence.machine.Payload;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import scala.Option;
import scala.jdk.javaapi.OptionConverters;

/** Converts objects with the application's serializers. Its methods may also throw their checked exceptions. */
final class Payloads {
    private final Serialization serialization;

    Payloads(ActorSystem system) {
        this.serialization = SerializationExtension.get(system);
    }

    Payload write(Object value) {
        byte[] bytes = serialization.serialize(value).get();
        Serializer serializer = serialization.findSerializerFor(value);
        return new Payload(serializer.identifier(), Serializers.manifestFor(serializer, value), bytes);
    }

    Object read(Payload payload) {
        return serialization
                .deserialize(payload.bytes(), payload.serializer(), payload.manifest())
                .get();
    }

    Optional<Payload> writeMetadata(Option<Object> metadata) {
        return OptionConverters.toJava(metadata).map(this::write);
    }

    Option<Object> readMetadata(Optional<Payload> metadata) {
        return OptionConverters.toScala(metadata.map(this::read));
    }
}
