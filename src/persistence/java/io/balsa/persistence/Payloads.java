package io.balsa.persistence;

import io.balsa.persistence.machine.Serialized;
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

    Serialized write(Object value) {
        byte[] bytes = serialization.serialize(value).get();
        Serializer serializer = serialization.findSerializerFor(value);
        return new Serialized(serializer.identifier(), Serializers.manifestFor(serializer, value), bytes);
    }

    Object read(Serialized payload) {
        return serialization
                .deserialize(payload.bytes(), payload.serializer(), payload.manifest())
                .get();
    }

    Optional<Serialized> writeMetadata(Option<Object> metadata) {
        return OptionConverters.toJava(metadata).map(this::write);
    }

    Option<Object> readMetadata(Optional<Serialized> metadata) {
        return OptionConverters.toScala(metadata.map(this::read));
    }
}
