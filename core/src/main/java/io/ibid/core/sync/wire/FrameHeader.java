package io.ibid.core.sync.wire;

import io.ibid.core.threshold.SyncThreshold;

/** What stands before the messages of a frame: its channel, the version and the flags. Stateless. */
final class FrameHeader {
    private FrameHeader() {}

    /**
     * Whether the sender's dictionaries start empty with this frame.
     *
     * @throws ProtocolException when it is no frame of a session
     */
    static boolean isFresh(byte[] frame) {
        if (SyncThreshold.FRAME_BYTES.isExceededBy(frame.length)) {
            throw new ProtocolException(
                    FaultCode.LIMIT,
                    "a frame of " + frame.length + " bytes; " + SyncThreshold.FRAME_BYTES.value() + " are allowed");
        }
        if (frame.length <= FrameWriter.HEADER_BYTES) {
            throw new ProtocolException("a frame without messages");
        }
        if (frame[0] != FrameWriter.CHANNEL) {
            throw new ProtocolException("a frame on the unknown channel " + (frame[0] & 0xff));
        }
        if ((frame[1] & 0xf0) != FrameWriter.VERSION) {
            throw new ProtocolException(
                    FaultCode.VERSION, "a frame of the unknown version " + ((frame[1] & 0xff) >>> 4));
        }
        if ((frame[1] & 0x0f & ~FrameWriter.FRESH_DICTIONARIES) != 0) {
            throw new ProtocolException("a frame with the unknown flags " + (frame[1] & 0x0f));
        }
        return (frame[1] & FrameWriter.FRESH_DICTIONARIES) != 0;
    }
}
