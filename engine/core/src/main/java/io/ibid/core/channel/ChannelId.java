package io.ibid.core.channel;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;

/** The side channels and the header of their frames: one byte for the channel's number, and one for the version. */
public enum ChannelId {
    PRESENCE(1, "presence"),
    ATTACHMENTS(2, "attachments"),
    REMOTE_QUERIES(3, "remote queries"),
    REVOCATIONS(4, "revocations"),
    CIRCUITS(5, "circuits"),
    LOSSES(6, "losses");

    public static final int HEADER_BYTES = 2;

    private static final int VERSION = 0x10;

    private final int number;
    private final String subject;

    ChannelId(int number, String subject) {
        this.number = number;
        this.subject = subject;
    }

    /** Returns the first byte of the channel's frames. */
    public int number() {
        return number;
    }

    /** Returns the channel's name for error messages. */
    public String label() {
        return "the channel of " + subject;
    }

    /** Returns a new frame that has only its header. */
    public ByteWriter newFrame(int capacity) {
        return new ByteWriter(capacity).u8(number).u8(VERSION);
    }

    /**
     * Returns a reader of the bytes after the header.
     *
     * @throws MalformedException if the header is missing, or names another channel or version
     */
    public ByteReader body(byte[] frame) {
        if (frame.length < HEADER_BYTES || frame[0] != number || frame[1] != VERSION) {
            throw new MalformedException("a frame that is not of version 1 of " + label());
        }
        return new ByteReader(frame, HEADER_BYTES, frame.length);
    }
}
