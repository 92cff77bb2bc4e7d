package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;

/** The writing end of one lane: entries go in whole, and come out as bytes cut wherever a frame is full. */
public final class LaneWriter {
    private final EntryWriter entries;
    private final ByteWriter entry = new ByteWriter();
    private byte[] stream = new byte[0];
    private int start;
    private int end;

    LaneWriter(VocabularyWriter words) {
        this.entries = new EntryWriter(words);
    }

    /**
     * Appends one document's change to the stream.
     *
     * @return the bytes it takes
     * @throws ProtocolException {@link FaultCode#BUSY} when {@link EntryBounds} was not heeded; the session cannot go on then, but the
     *     remote peer is not to blame
     */
    public int append(DocumentKey key, Delta delta) {
        entry.clear();
        entries.write(entry, key, delta);
        return appendEntry(key);
    }

    /**
     * Appends word of one document's change, for a partner that has asked for no more.
     *
     * @return the bytes it takes
     */
    public int appendDigest(DocumentKey key, VersionVector vv) {
        entry.clear();
        entries.writeDigest(entry, key, vv);
        return appendEntry(key);
    }

    private int appendEntry(DocumentKey key) {
        if (SyncThreshold.ENTRY_BYTES.isExceededBy(entry.size())) {
            throw new ProtocolException(
                    FaultCode.BUSY,
                    "the change of document " + key.id() + " in " + key.collection() + " takes " + entry.size()
                            + " bytes; " + SyncThreshold.ENTRY_BYTES.value() + " are allowed");
        }
        ByteWriter length = new ByteWriter(16).varint(entry.size());
        int bytes = length.size() + entry.size();
        makeRoom(bytes);
        length.copyTo(stream, end);
        entry.copyTo(stream, end + length.size());
        end += bytes;
        if (SyncThreshold.LANE_BUFFER_BYTES.isExceededBy(entry.size())) {
            entry.discardBuffer();
        }
        return bytes;
    }

    private void makeRoom(int bytes) {
        if (stream.length - end < bytes) {
            int pending = end - start;
            int needed = pending + bytes;
            // An array that one huge document has grown is not doubled for the next one.
            int doubled = 2 * SyncThreshold.LANE_BUFFER_BYTES.cap(stream.length);
            byte[] room = needed <= stream.length / 2 ? stream : new byte[Math.max(needed + pending / 2, doubled)];
            System.arraycopy(stream, start, room, 0, pending);
            stream = room;
            start = 0;
            end = pending;
        }
    }

    /** Bytes that wait to be taken. */
    public int pending() {
        return end - start;
    }

    /** The next bytes of the stream, at most so many. */
    byte[] take(int max) {
        byte[] bytes = Arrays.copyOfRange(stream, start, start + Math.min(max, pending()));
        start += bytes.length;
        if (start == end) {
            start = 0;
            end = 0;
            if (SyncThreshold.LANE_BUFFER_BYTES.isExceededBy(stream.length)) {
                stream = new byte[0];
            }
        }
        return bytes;
    }
}
