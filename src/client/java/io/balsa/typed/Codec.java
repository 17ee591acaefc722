package io.balsa.typed;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Turns the values of one type into bytes and back. Several threads use it at once.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {

    /**
     * Writes a value, and leaves the stream open. Equal values must have the same bytes in every process, whatever
     * order their maps and sets have: a node whose bytes differ from those of the others is suspended.
     */
    void write(T value, OutputStream out) throws IOException;

    /**
     * Reads a value up to the end of the stream, and leaves the stream open. Any client can choose the bytes of a
     * request, so they must never choose a class to load.
     *
     * @throws IOException when the bytes are no such value; every process must judge the same
     */
    T read(InputStream in) throws IOException;
}
