package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Buffers the stream of one lane. Entries go in whole, and CHUNKs take the bytes out at any boundary. */
public final class LaneWriter {
    private final int lane;
    private final DictionaryWriter dictionaries;
    /** Null unless the remote peer reads differences. */
    private final @Nullable SentBases bases;

    private final EntryWriter entries;
    private final ByteWriter entry = new ByteWriter();
    private final ByteWriter entryLength = new ByteWriter(16);
    private byte[] stream = new byte[0];
    private int start;
    private int end;

    /** The size of the bases that the entries name which may share a CHUNK with the last one. */
    private long chunkBaseBytes;

    private boolean lastStartsChunk;

    LaneWriter(int lane, DictionaryWriter dictionaries, @Nullable SentBases bases) {
        this.lane = lane;
        this.dictionaries = dictionaries;
        this.bases = bases;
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
        if (!tryWriteDifference(key, delta, null)) {
            entries.write(entry, key, delta);
        }
        return appendEntry(key);
    }

    /** Like {@link #append(DocumentKey, Delta)} for the delta of the whole document. */
    public int append(DocumentKey key, PlainFields document) {
        if (!tryWriteDifference(key, document.rest(), document)) {
            entries.write(entry, key, document.rest(), document);
        }
        return appendEntry(key);
    }

    /**
     * Appends the digest of one document's change, for a receiver in lazy mode.
     *
     * @return the bytes appended
     */
    public int appendDigest(DocumentKey key, VersionVector vv) {
        if (!tryWriteDifference(key, Delta.digest(vv), null)) {
            entries.writeDigest(entry, key, vv);
        }
        return appendEntry(key);
    }

    private boolean tryWriteDifference(DocumentKey key, Delta delta, @Nullable PlainFields plain) {
        DifferenceWriter difference = bases == null ? null : bases.advance(lane, key, delta, dictionaries);
        long baseBytes = difference == null ? 0 : difference.base().bytes();
        lastStartsChunk = pending() > 0 && SyncThreshold.CHUNK_BASES_BYTES.isExceededBy(chunkBaseBytes + baseBytes);
        chunkBaseBytes = lastStartsChunk || pending() == 0 ? baseBytes : chunkBaseBytes + baseBytes;
        if (difference != null) {
            entries.writeDifference(entry, difference, delta, plain);
        }
        return difference != null;
    }

    /**
     * Returns whether a CHUNK must end before the entry that was appended last. A short entry expands to the size of its
     * base, and the reader holds all entries of a CHUNK in memory.
     */
    public boolean lastStartsChunk() {
        return lastStartsChunk;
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
