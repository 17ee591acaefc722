import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Gives a file the format of gzip without compressing it. The distribution is nearly all jars, which would take each
 * build seconds to compress again, and each test that unpacks it. Its arguments are pairs of a file and a result.
 */
final class StoredGzip extends GZIPOutputStream {
    private StoredGzip(OutputStream out) throws IOException {
        super(out, 1 << 16);
        def.setLevel(Deflater.NO_COMPRESSION);
    }

    public static void main(String[] arguments) throws IOException {
        for (int i = 0; i < arguments.length; i += 2) {
            try (OutputStream out = new StoredGzip(Files.newOutputStream(Path.of(arguments[i + 1])))) {
                Files.copy(Path.of(arguments[i]), out);
            }
        }
    }
}
