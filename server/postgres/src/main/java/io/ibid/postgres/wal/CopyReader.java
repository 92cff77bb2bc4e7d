package io.ibid.postgres.wal;

import io.ibid.postgres.table.Halt;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyOut;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;
import org.postgresql.core.VisibleBufferedInputStream;

/**
 * Reads the messages of a COPY or of a replication stream, and halts before one that would exhaust the heap. The driver
 * allocates a message whole and has no limit for it, so this class reads its length from the driver's buffer first.
 * Confined to one thread.
 */
final class CopyReader {
    /** A row is copied several times on its way to the store, even if it is then skipped. */
    private static final int HEAP_SHARES = 10;

    private static final long MESSAGE_BYTES_MAX = Runtime.getRuntime().maxMemory() / HEAP_SHARES;
    private static final int HEADER_BYTES = 5;
    private static final int START_BYTES = 64;
    private static final byte COPY_DATA = 'd';
    private static final String CONNECTION_FAILURE = "08006";

    private final CopyOut copy;
    private final PGStream stream;
    private final VisibleBufferedInputStream input;
    private final Function<ByteBuffer, String> tableOf;

    /** @param tableOf names the table of a message, given its first bytes */
    CopyReader(Connection connection, CopyOut copy, Function<ByteBuffer, String> tableOf) throws SQLException {
        Object executor = connection.unwrap(BaseConnection.class).getQueryExecutor();
        this.copy = copy;
        this.stream = (PGStream) field(QueryExecutorBase.class, "pgStream", executor);
        this.input = (VisibleBufferedInputStream) field(PGStream.class, "pgInput", stream);
        this.tableOf = tableOf;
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
                requireFit();
            }
        } catch (IOException e) {
            throw new SQLException(e.getMessage(), CONNECTION_FAILURE, e);
        }
        return copy.readFromCopy(waits);
    }

    private void requireFit() throws IOException {
        ByteBuffer header = buffered(0, HEADER_BYTES);
        byte kind = header.get();
        long bytes = header.getInt();
        if (kind == COPY_DATA && bytes > MESSAGE_BYTES_MAX && input.ensureBytes(HEADER_BYTES + START_BYTES)) {
            throw new Halt(
                    "a row of the table " + tableOf.apply(buffered(HEADER_BYTES, START_BYTES)) + " takes "
                            + (bytes >> 20) + " MiB, and this server's heap allows " + (MESSAGE_BYTES_MAX >> 20),
                    "shorten or delete that row, unless you can restart the server with a heap of more than "
                            + (HEAP_SHARES * bytes >> 20) + " MiB, which needs no resync");
        }
    }

    private ByteBuffer buffered(int offset, int length) {
        return ByteBuffer.wrap(input.getBuffer(), input.getIndex() + offset, length);
    }
}
