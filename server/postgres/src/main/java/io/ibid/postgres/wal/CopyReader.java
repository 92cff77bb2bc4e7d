package io.ibid.postgres.wal;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyOut;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;
import org.postgresql.core.VisibleBufferedInputStream;

/**
 * Reads the messages of a COPY or of a replication stream, and shortens one that would exhaust the heap. The driver
 * allocates a message whole and has no limit for it, so this class reads its length from the driver's buffer first.
 * Confined to one thread.
 */
final class CopyReader {
    /** A row is copied several times on its way to the store, even if it is then skipped. */
    private static final int HEAP_SHARES = 10;

    private static final long MESSAGE_BYTES_MAX = Runtime.getRuntime().maxMemory() / HEAP_SHARES;
    private static final int HEADER_BYTES = 5;
    private static final byte COPY_DATA = 'd';
    private static final String CONNECTION_FAILURE = "08006";

    /** Reads an oversized message in the format of this COPY. */
    interface Format {
        byte[] shorten(OversizedRow row) throws IOException;
    }

    private final CopyOut copy;
    private final PGStream stream;
    private final VisibleBufferedInputStream input;
    private final Format format;

    CopyReader(Connection connection, CopyOut copy, Format format) throws SQLException {
        Object executor = connection.unwrap(BaseConnection.class).getQueryExecutor();
        this.copy = copy;
        this.stream = (PGStream) field(QueryExecutorBase.class, "pgStream", executor);
        this.input = (VisibleBufferedInputStream) field(PGStream.class, "pgInput", stream);
        this.format = format;
    }

    private static Object field(Class<?> type, String name, Object owner) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of PostgreSQL's driver lacks the field " + name, e);
        }
    }

    /** Returns null at the end, or if it must not wait and no message has arrived. */
    byte @Nullable [] read(boolean waits) throws SQLException {
        try {
            if (!waits && !stream.hasMessagePending()) {
                return null;
            }
            if (input.ensureBytes(HEADER_BYTES)) {
                ByteBuffer header = ByteBuffer.wrap(input.getBuffer(), input.getIndex(), HEADER_BYTES);
                byte kind = header.get();
                int bytes = header.getInt() - Integer.BYTES;
                if (kind == COPY_DATA && bytes > MESSAGE_BYTES_MAX) {
                    DataInputStream message = new DataInputStream(input);
                    message.readFully(new byte[HEADER_BYTES]);
                    return format.shorten(new OversizedRow(message, bytes, MESSAGE_BYTES_MAX / 2));
                }
            }
        } catch (IOException e) {
            throw new SQLException(e.getMessage(), CONNECTION_FAILURE, e);
        }
        return copy.readFromCopy(waits);
    }
}
