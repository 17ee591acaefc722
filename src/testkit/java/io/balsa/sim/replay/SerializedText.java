package io.balsa.sim.replay;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.util.Base64;

/** An object as one line of text. Only the two JVMs of a simulation exchange such lines, through their pipes. */
final class SerializedText {
    private SerializedText() {}

    static String of(Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    static Object read(String text, ClassLoader loader) throws IOException {
        ByteArrayInputStream bytes =
                new ByteArrayInputStream(Base64.getDecoder().decode(text));
        try (ObjectInputStream in = new ObjectInputStream(bytes) {
            @Override
            protected Class<?> resolveClass(ObjectStreamClass type) throws IOException, ClassNotFoundException {
                try {
                    return Class.forName(type.getName(), false, loader);
                } catch (ClassNotFoundException perhapsPrimitive) {
                    return super.resolveClass(type);
                }
            }
        }) {
            return in.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException("the class path lacks " + e.getMessage(), e);
        }
    }
}
