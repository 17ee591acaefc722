package io.balsa.released;

/** The numbers of the format levels, for tests of what old entries mean. */
public final class Levels {
    public static final int SECOND = 2;
    public static final int THIRD = 3;
    public static final int FOURTH = 4;
    public static final int FIFTH = 5;
    public static final int SIXTH = 6;
    public static final int SEVENTH = 7;
    public static final int EIGHTH = 8;

    private Levels() {}
}
