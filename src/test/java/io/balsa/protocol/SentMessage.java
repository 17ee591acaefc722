package io.balsa.protocol;

import io.balsa.released.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A message in the form in which a version sends it. In a file it is one line with the three values separated by
 * blanks. JSON bytes are written as they are, all others in Base64.
 *
 * @param manifest the name that its class has on the wire
 * @param serializer the number of the encoding in Pekko
 */
record SentMessage(String manifest, int serializer, byte[] bytes) {
    /** The numbers of {@code jackson-cbor} and {@code jackson-json} in Pekko. */
    private static final int[] ENCODINGS = {33, 31};

    /** Writes one message of each kind, in each encoding, as this version sends it, into a file for its release. */
    public static void main(String[] file) throws IOException {
        List<String> lines = new ArrayList<>();
        try {
            Serialization wire = SerializationExtension.get(WireFormatTest.KIT.system());
            for (int encoding : ENCODINGS) {
                WireFormatTest.messages()
                        .map(message -> of(message, encoding, wire).line())
                        .forEach(lines::add);
            }
        } finally {
            WireFormatTest.KIT.shutdownTestKit();
        }
        Files.write(Path.of(file[0]), lines);
    }

    /**
     * The form in which the actor system sends the message. It must be the system that the message's actors belong to.
     */
    static SentMessage of(Object message, int encoding, Serialization wire) {
        Serializer serializer =
                CollectionConverters.asJava(wire.serializerByIdentity()).get(encoding);
        byte[] bytes =
                Serialization$.MODULE$.withTransportInformation(wire.system(), () -> serializer.toBinary(message));
        return new SentMessage(Serializers.manifestFor(serializer, message), encoding, bytes);
    }

    /** The messages that a release has sent. */
    static List<SentMessage> of(Release release) {
        try {
            return Files.readAllLines(release.file("messages.txt")).stream()
                    .map(SentMessage::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isJson() {
        return bytes[0] == '{';
    }

    private String line() {
        String text = isJson()
                ? new String(bytes, StandardCharsets.UTF_8)
                : Base64.getEncoder().encodeToString(bytes);
        return manifest + " " + serializer + " " + text;
    }

    private static SentMessage parse(String line) {
        String[] parts = line.split(" ", 3);
        boolean json = parts[2].startsWith("{");
        byte[] bytes = json
                ? parts[2].getBytes(StandardCharsets.UTF_8)
                : Base64.getDecoder().decode(parts[2]);
        return new SentMessage(parts[0], Integer.parseInt(parts[1]), bytes);
    }

    @Override
    public String toString() {
        return manifest + (isJson() ? " as JSON" : " as CBOR");
    }
}
