package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.balsa.fuzz.Mutations;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes are a list of plain names, or are refused as corrupt. */
final class StoreFileFuzzTest {

    @MethodSource("seeds")
    @FuzzTest
    void read(byte[] bytes) {
        try {
            for (StoreFile file : StoreFile.decode("list", sealed(bytes))) {
                assertThat(file.name()).doesNotStartWith(".").doesNotContain("/", "\\", ":", "\0");
                assertThat(file.size()).isNotNegative();
            }
        } catch (CorruptionException refused) {
            // expected
        }
    }

    static List<byte[]> seeds() throws IOException {
        return List.of(list("000012.sst", 7), list("CURRENT", 0));
    }

    @Test
    void nearlyRight() throws IOException {
        Mutations.feed(getClass(), seeds(), this::read);
    }

    @Test
    void aNameThatCouldBeAPathIsRefused() throws IOException {
        assertThat(StoreFile.decode("list", sealed(list("a", 1)))).hasSize(1);
        for (String name : List.of("", ".", "..", "../x", "a/b", "/a", "a\\b", "C:a", "a\0", "a\n", "a".repeat(65))) {
            byte[] list = sealed(list(name, 1));
            assertThatThrownBy(() -> StoreFile.decode("list", list)).isInstanceOf(CorruptionException.class);
        }
    }

    private static byte[] list(String name, long size) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(1);
        out.writeUTF(name);
        out.writeLong(size);
        out.write(new byte[StoreFile.HASH_BYTES]);
        return bytes.toByteArray();
    }

    /** Returns the bytes with a correct checksum, which random bytes would never have. */
    private static byte[] sealed(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return ByteBuffer.allocate(bytes.length + Integer.BYTES)
                .put(bytes)
                .putInt((int) checksum.getValue())
                .array();
    }
}
