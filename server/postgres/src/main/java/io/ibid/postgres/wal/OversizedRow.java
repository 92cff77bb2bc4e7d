package io.ibid.postgres.wal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.postgres.table.UnreadableValue;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a message that would exhaust the heap, and puts the {@link UnreadableValue} in the place of each value that does not
 * fit. One instance for each message.
 */
final class OversizedRow {
    /** A value of this size always fits, so that a key which follows a large value stays readable. */
    private static final int SMALL_BYTES = 8 << 10;

    private static final int CHUNK_BYTES = 64 << 10;
    private static final byte[] PLACEHOLDER = UnreadableValue.TEXT.getBytes(UTF_8);

    private final DataInputStream in;
    private final long rowBytesMax;
    private final ByteArrayOutputStream result = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(result);

    /** What remains of the message. */
    private long unreadBytes;

    /** The size of the result before the present row. An update of the stream may have an old row and a new one. */
    private int rowStart;

    OversizedRow(DataInputStream in, long messageBytes, long rowBytesMax) {
        this.in = in;
        this.unreadBytes = messageBytes;
        this.rowBytesMax = rowBytesMax;
    }

    /** Reads a line of COPY's text format. */
    byte[] readLine() throws IOException {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        long valueBytes = 0;
        while (unreadBytes > 0) {
            byte[] chunk = read((int) Math.min(CHUNK_BYTES, unreadBytes));
            for (int start = 0, end; start < chunk.length; start = end + 1) {
                end = endOfValue(chunk, start);
                valueBytes += end - start;
                if (fits(valueBytes)) {
                    value.write(chunk, start, end - start);
                }
                if (end < chunk.length) {
                    out.write(fits(valueBytes) ? value.toByteArray() : PLACEHOLDER);
                    out.write(chunk[end]);
                    value.reset();
                    valueBytes = 0;
                }
            }
        }
        return result.toByteArray();
    }

    private static int endOfValue(byte[] chunk, int start) {
        int end = start;
        while (end < chunk.length && chunk[end] != '\t' && chunk[end] != '\n') {
            end++;
        }
        return end;
    }

    /** Reads an insert, an update or a deletion of the replication stream, whose tuples follow a header. */
    byte[] readChange(int headerBytes) throws IOException {
        out.write(read(headerBytes));
        while (unreadBytes > 0) {
            out.write(read(1)); // the mark of an old or a new tuple
            rowStart = result.size();
            int count = ByteBuffer.wrap(read(Short.BYTES)).getShort();
            out.writeShort(count);
            for (int i = 0; i < count; i++) {
                byte kind = read(1)[0];
                out.write(kind);
                if (kind == 't') {
                    copyValue(ByteBuffer.wrap(read(Integer.BYTES)).getInt());
                }
            }
        }
        return result.toByteArray();
    }

    private void copyValue(int bytes) throws IOException {
        byte[] value = PLACEHOLDER;
        if (fits(bytes)) {
            value = read(bytes);
        } else {
            for (int left = bytes; left > 0; left -= CHUNK_BYTES) {
                read(Math.min(CHUNK_BYTES, left));
            }
        }
        out.writeInt(value.length);
        out.write(value);
    }

    private boolean fits(long valueBytes) {
        return valueBytes <= SMALL_BYTES || result.size() - rowStart + valueBytes <= rowBytesMax;
    }

    private byte[] read(int count) throws IOException {
        byte[] bytes = new byte[count];
        in.readFully(bytes);
        unreadBytes -= count;
        return bytes;
    }
}
