package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.List;

/** Buffers the stream of one lane. Entries go in whole, and CHUNKs take the bytes out at any boundary. */
public final class LaneWriter {
    private final EntryWriter entries;
    private final ByteWriter entry = new ByteWriter();
    private final ByteWriter entryLength = new ByteWriter(16);
    private byte[] stream = new byte[0];
    private int start;
    private int end;

    LaneWriter(DictionaryWriter dictionaries) {
        this.entries = new EntryWriter(dictionaries);
    }

    /** Starts the next entry with an encoded signature, unless that is empty. Returns this. */
    public LaneWriter signed(byte[] signature) {
        if (signature.length > 0) {
            entry.u8(EntryWriter.SIGNED).blob(signature);
        }
        return this;
    }

    /**
     * Appends one document's change to the stream.
     *
     * @return the bytes appended
     * @throws ProtocolException {@link FaultCode#BUSY} if the caller has not checked {@link EntryBounds}; that ends the
     *     session, but does not blame the remote peer
     */
    public int append(DocumentKey key, Delta delta) {
        entries.write(entry, key, delta);
        return appendEntry(key);
    }

    /** Like {@link #append(DocumentKey, Delta)} for the delta of the whole document. */
    public int append(DocumentKey key, PlainFields document) {
        entries.write(entry, key, document);
        return appendEntry(key);
    }

    /**
     * Appends the digest of one document's change, for a receiver in lazy mode.
     *
     * @return the bytes appended
     */
    public int appendDigest(DocumentKey key, VersionVector vv) {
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
        entryLength.clear().varint(entry.size());
        int bytes = entryLength.size() + entry.size();
        ensureCapacity(bytes);
        entryLength.copyTo(stream, end);
        entry.copyTo(stream, end + entryLength.size());
        end += bytes;
        if (SyncThreshold.LANE_BUFFER_BYTES.isExceededBy(entry.size())) {
            entry.discardBuffer();
        }
        entry.clear();
        return bytes;
    }

    private void ensureCapacity(int bytes) {
        if (stream.length - end < bytes) {
            int pending = end - start;
            int wanted = pending + bytes + pending / 2;
            // An array that one huge document has grown is not doubled for the next one.
            int doubled = 2 * SyncThreshold.LANE_BUFFER_BYTES.cap(stream.length);
            byte[] target = wanted <= stream.length ? stream : new byte[Math.max(wanted, doubled)];
            System.arraycopy(stream, start, target, 0, pending);
            stream = target;
            start = 0;
            end = pending;
        }
    }

    /** Returns the bytes that no CHUNK has taken yet. */
    public int pending() {
        return end - start;
    }

    /** Returns the pieces of the entry that was appended last, which has so many bytes. */
    public List<Piece> piecesOfLast(int entryBytes) {
        return Piece.cut(stream, end - entryBytes, end);
    }

    /** Removes and returns up to {@code max} bytes. */
    byte[] take(int max) {
        ByteWriter blob = new ByteWriter();
        moveTo(blob, max);
        return blob.from(0).blob();
    }

    /** Removes up to {@code max} bytes, and writes them as a blob. */
    void moveTo(ByteWriter frame, int max) {
        int length = Math.min(max, pending());
        frame.varint(length).bytes(stream, start, length);
        skip(length);
    }

    /** Removes bytes that need not be sent. */
    public void skip(int bytes) {
        start += bytes;
        if (start == end) {
            start = 0;
            end = 0;
            if (SyncThreshold.LANE_BUFFER_BYTES.isExceededBy(stream.length)) {
                stream = new byte[0];
            }
        }
    }
}
