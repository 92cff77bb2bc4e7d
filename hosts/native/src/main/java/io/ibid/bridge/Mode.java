package io.ibid.bridge;

/** The function of {@code ibid.h} through which a call has come. The C code depends on the ordinals. */
enum Mode {
    CALL,
    SEND,
    /** {@code ibid_send} without a place for an immediate answer. */
    SEND_UNANSWERED,
    WATCH;

    /** Returns whether the caller waits until the call has at least started. */
    boolean blocks() {
        return this == CALL || this == WATCH;
    }
}
