package io.balsa.show.diagnosis;

/** The reason why a member that does not answer is not called down. */
enum SignOfLife {
    HEARD("other members still hear it"),

    /** The kernel accepts connections for a process that gets no processor time, also for a stopped one. */
    LISTENING("its port accepts connections");

    static final String NEXT_STEP = "a silent node may be waiting for a disk that hangs, which its /ready then says;"
            + " or it is starting, short of CPU, or stopped: look at its log, and ask again with --timeout 30s";

    private final String text;

    SignOfLife(String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text;
    }
}
