package io.balsa.machine;

import io.balsa.storage.SnapshotPart;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;

/**
 * The format in which a snapshot holds the states of several machines: a magic number and the number of sections, then
 * for each its name and its content. The content is cut into pieces, each with its length before it, because its size
 * is known only at its end. A piece of length 0 ends it.
 */
final class SectionFile {
    /** The letters "bNM" and the version of the format. */
    private static final int MAGIC = 0x624E4D01;

    private static final int PIECE = 64 * 1024;

    /** Finds the reader for a section. */
    @FunctionalInterface
    interface Readers {
        SnapshotPart.Reader of(String name) throws IOException;
    }

    private SectionFile() {}

    static void write(Map<String, SnapshotPart> sections, OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(to);
        out.writeInt(MAGIC);
        out.writeInt(sections.size());
        byte[] buffer = new byte[PIECE];
        for (Map.Entry<String, SnapshotPart> section : sections.entrySet()) {
            out.writeUTF(section.getKey());
            Pieces pieces = new Pieces(out, buffer);
            Interrupts.clearing(section.getValue()).write(pieces);
            pieces.end();
        }
        out.flush();
    }

    static void read(InputStream from, Readers readers) throws IOException {
        DataInputStream in = new DataInputStream(from);
        if (in.readInt() != MAGIC) {
            throw new IOException("the snapshot does not name its state machines");
        }
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            Joined content = new Joined(in);
            readers.of(name).read(content);
            if (content.read() >= 0) {
                throw new IOException("the machine \"" + name + "\" has not read the whole of its state");
            }
        }
    }

    /** Cuts what is written into pieces. */
    private static final class Pieces extends OutputStream {
        private final DataOutputStream out;
        private final byte[] piece;
        private int size;

        Pieces(DataOutputStream out, byte[] piece) {
            this.out = out;
            this.piece = piece;
        }

        @Override
        public void write(int octet) throws IOException {
            if (size == PIECE) {
                endPiece();
            }
            piece[size++] = (byte) octet;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            int done = 0;
            while (done < length) {
                if (size == PIECE) {
                    endPiece();
                }
                int part = Math.min(PIECE - size, length - done);
                System.arraycopy(bytes, from + done, piece, size, part);
                size += part;
                done += part;
            }
        }

        private void endPiece() throws IOException {
            out.writeInt(size);
            out.write(piece, 0, size);
            size = 0;
        }

        void end() throws IOException {
            if (size > 0) {
                endPiece();
            }
            out.writeInt(0);
        }
    }

    /** Joins the pieces of one section. Ends with the section. */
    private static final class Joined extends InputStream {
        private final DataInputStream in;
        private final byte[] piece = new byte[PIECE];
        private int size;
        private int next;
        private boolean ended;

        Joined(DataInputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            return hasNext() ? piece[next++] & 0xFF : -1;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (!hasNext()) {
                return -1;
            }
            int count = Math.min(length, size - next);
            System.arraycopy(piece, next, bytes, from, count);
            next += count;
            return count;
        }

        /** Reads another piece when the last one was used up. Returns false at the end of the section. */
        private boolean hasNext() throws IOException {
            if (next == size && !ended) {
                next = 0;
                size = in.readInt();
                if (size < 0 || size > PIECE) {
                    throw new IOException("the snapshot is damaged: a piece has " + size + " bytes");
                }
                in.readFully(piece, 0, size);
                ended = size == 0;
            }
            return !ended;
        }
    }
}
