import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Gives a file the format of gzip without compressing it. The distribution is nearly all jars, which would take each
 * build seconds to compress again, and each test that unpacks it. Its arguments are the file and the result.
 */
final class StoredGzip extends GZIPOutputStream {
    private StoredGzip(OutputStream out) throws IOException {
        super(out, 1 << 16);
        def.setLevel(Deflater.NO_COMPRESSION);
    }

    public static void main(String[] arguments) throws IOException {
        try (OutputStream out = new StoredGzip(Files.newOutputStream(Path.of(arguments[1])))) {
            Files.copy(Path.of(arguments[0]), out);
        }
    }
}
