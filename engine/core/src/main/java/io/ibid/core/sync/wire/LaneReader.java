package io.ibid.core.sync.wire;

import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reassembles the entries of one lane from its CHUNKs, which may end in the middle of an entry. */
final class LaneReader {
    private static final int LENGTH_BYTES_MAX = 4;

    private final EntryReader entries;
    private byte[] partial = new byte[0];
    private int partialLength;
    private long sequence;
    /** The pieces that REUSE has named and that were not supplied. */
    private int missingPieces;

    LaneReader(DictionaryReader dictionaries, LaneBases bases) {
        this.entries = new EntryReader(dictionaries, bases);
    }

    /** Returns whether only a part of the last entry has arrived. */
    boolean isInsideEntry() {
        return partialLength > 0;
    }

    /** Returns the number of CHUNKs read so far. */
    long sequence() {
        return sequence;
    }

    byte[] copyPartial() {
        return Arrays.copyOf(partial, partialLength);
    }

    void expectPiece() {
        missingPieces++;
    }

    List<Message.Entry> feedPiece(ByteReader piece) {
        missingPieces--;
        return feed(piece);
    }

    /** Reads the bytes of one CHUNK, and returns the entries that end in it. */
    List<Message.Entry> feed(ByteReader chunk) {
        sequence++;
        if (missingPieces > 0) {
            partialLength = 0;
            return List.of();
        }
        byte[] stream = chunk.buffer();
        int at = chunk.position();
        int end = at + chunk.remaining();
        if (partialLength > 0) {
            appendPartial(stream, at, end - at);
            stream = partial;
            at = 0;
            end = partialLength;
        }
        List<ByteReader> bodies = new ArrayList<>();
        for (int start = bodyStart(stream, at, end); start > 0; start = bodyStart(stream, at, end)) {
            int length = bodyLength(stream, at);
            bodies.add(new ByteReader(stream, start, start + length));
            at = start + length;
        }
        List<Message.Entry> complete = entries.read(bodies);
        keepRest(stream, at, end);
        return complete;
    }

    /** Returns where the body of the entry at {@code at} starts, or 0 if the entry is incomplete. */
    private int bodyStart(byte[] stream, int at, int end) {
        int start = at;
        while (start < end && stream[start] < 0) {
            start++;
        }
        if (start - at >= LENGTH_BYTES_MAX) {
            throw tooLong("more than 2^28");
        }
        if (start == end) {
            return 0;
        }
        int length = bodyLength(stream, at);
        boolean isComplete = end - start - 1 >= length;
        if (SyncThreshold.ENTRY_BYTES.isExceededBy(length)
                && (isComplete || !Ablation.CHECK_SIZE_AFTER_ARRIVAL.isOn())) {
            throw tooLong(String.valueOf(length));
        }
        return isComplete ? start + 1 : 0;
    }

    private static int bodyLength(byte[] stream, int at) {
        int length = 0;
        for (int i = at, shift = 0; ; i++, shift += 7) {
            length |= (stream[i] & 0x7f) << shift;
            if (stream[i] >= 0) {
                if (stream[i] == 0) {
                    throw new ProtocolException("CHUNK with an empty entry, or a length in a longer form than needed");
                }
                return length;
            }
        }
    }

    private static ProtocolException tooLong(String length) {
        return new ProtocolException(
                FaultCode.LIMIT,
                "CHUNK with an entry of " + length + " bytes; " + SyncThreshold.ENTRY_BYTES.value() + " are allowed");
    }

    private void keepRest(byte[] stream, int at, int end) {
        if (stream == partial) {
            if (at > 0) {
                partialLength = end - at;
                System.arraycopy(partial, at, partial, 0, partialLength);
            }
            if (partialLength == 0) {
                partial = new byte[0];
            }
        } else if (at < end) {
            appendPartial(stream, at, end - at);
        }
    }

    private void appendPartial(byte[] bytes, int offset, int length) {
        if (partial.length - partialLength < length) {
            partial = Arrays.copyOf(partial, Math.max(partialLength + length, 2 * partial.length));
        }
        System.arraycopy(bytes, offset, partial, partialLength, length);
        partialLength += length;
    }
}
