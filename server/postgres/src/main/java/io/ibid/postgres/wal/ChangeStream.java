package io.ibid.postgres.wal;

import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;
import org.postgresql.replication.LogSequenceNumber;

/**
 * The changes of a slot, by PostgreSQL's streaming replication protocol. Confined to one thread; another one may abort
 * the connection.
 *
 * <p>This class answers keepalives itself. The driver's stream either confirms positions that Ibid has not stored, or
 * keeps PostgreSQL from shutting down, and it never notices a silent link.
 */
public final class ChangeStream implements AutoCloseable {
    /** The tables whose rows are wanted, by collection. Each change of them gives another map. */
    public interface Tables {
        Map<String, Table> current();

        /** Returns the tables as the catalog has them now. */
        Map<String, Table> reload(Connection sql) throws SQLException;

        /** Whether the catalog has ever shown a column of this name in the table. */
        boolean hasSeen(Table table, String column);
    }

    /** PostgreSQL ends a session that is silent for this long, and requests a status after half of it. */
    private static final Duration SENDER_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration SILENCE_MAX = SENDER_TIMEOUT.multipliedBy(2);
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(1);
    private static final String CONNECTION_FAILURE = "08006";
    private static final int STATUS_BYTES = 34;

    /** The frame's header, the kind of the change, and the oid of its table. */
    private static final int CHANGE_HEADER_BYTES = 25 + 1 + 4;

    /**
     * A flush position that confirms nothing. A PostgreSQL that shuts down then waits only until its WAL is received.
     */
    private static final long NO_LSN = 0;

    private final Connection connection;
    private final CopyDual copy;
    private final CopyReader frames;
    private final PgOutput decoder;

    /** The messages of the last frame that have not been returned. */
    private final Queue<WalMessage> decoded = new ArrayDeque<>();

    private long receivedLsn;
    private long statusSentNanos = System.nanoTime();

    private ChangeStream(Connection connection, CopyDual copy, PgOutput decoder) throws SQLException {
        this.connection = connection;
        this.copy = copy;
        this.frames = new CopyReader(connection, copy, row -> row.readChange(CHANGE_HEADER_BYTES));
        this.decoder = decoder;
    }

    /**
     * Starts with the first transaction whose commit begins at or after the LSN.
     *
     * @param sql reads the catalog during a call of the stream
     */
    public static ChangeStream open(
            Connection replication, ConnectorSettings settings, String slot, long lsn, Tables tables, Connection sql)
            throws SQLException {
        Sql.execute(replication, "SET wal_sender_timeout = " + SENDER_TIMEOUT.toMillis());
        replication.setNetworkTimeout(Runnable::run, (int) SILENCE_MAX.toMillis());
        Slots.enableFailover(replication, slot);
        if (Copy.hasUncheckedText(replication)) {
            Sql.execute(replication, "SET client_encoding = 'SQL_ASCII'");
        }
        CopyDual copy = replication
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyDual("START_REPLICATION SLOT " + Sql.identifier(slot) + " LOGICAL "
                        + LogSequenceNumber.valueOf(lsn).asString() + " (proto_version '1', publication_names "
                        + Sql.literal(settings.publication()) + ")");
        return new ChangeStream(replication, copy, new PgOutput(settings, tables, sql));
    }

    /**
     * Waits for the next message.
     *
     * @throws io.ibid.postgres.table.Halt if the connector's own tables were truncated
     */
    public WalMessage read() throws SQLException {
        return Objects.requireNonNull(next(true));
    }

    /** Like {@link #read}, but returns null if no message has arrived. */
    public @Nullable WalMessage poll() throws SQLException {
        return next(false);
    }

    /** Skips the first transaction, and returns it. Returns null if the stream reaches the LSN without one. */
    public WalMessage.@Nullable Begin skipFirstBefore(long lsn) throws SQLException {
        while (decoded.isEmpty() && receivedLsn < lsn) {
            receiveFrame(true);
        }
        if (!(decoded.poll() instanceof WalMessage.Begin first) || first.commitLsn() >= lsn) {
            return null;
        }
        decoder.skipTransaction();
        if (!(read() instanceof WalMessage.Commit)) {
            throw new AssertionError("the skipped transaction " + first + " has brought a change");
        }
        return first;
    }

    /** Counts the values that were read from their tables, and so may be newer than their transactions. */
    public long unsentValuesRead() {
        return decoder.unsentValuesRead();
    }

    private @Nullable WalMessage next(boolean waits) throws SQLException {
        while (decoded.isEmpty()) {
            if (!receiveFrame(waits) && !waits) {
                return null;
            }
        }
        return decoded.remove();
    }

    /** Returns whether a frame has arrived. */
    private boolean receiveFrame(boolean waits) throws SQLException {
        if (!copy.isActive()) {
            throw new SQLException("PostgreSQL has ended the replication stream", CONNECTION_FAILURE);
        }
        byte[] frame = frames.read(waits);
        if (frame != null) {
            receive(ByteBuffer.wrap(frame));
        }
        return frame != null;
    }

    private void receive(ByteBuffer frame) throws SQLException {
        byte kind = frame.get();
        receivedLsn = Math.max(receivedLsn, frame.getLong());
        frame.getLong(); // the end of the WAL, or a keepalive's time
        boolean isStatusDue = System.nanoTime() - statusSentNanos > STATUS_INTERVAL.toNanos();
        switch (kind) {
            case 'w' -> {
                frame.getLong(); // the time
                decoder.decode(frame, decoded);
            }
            case 'k' -> isStatusDue |= frame.get() != 0;
            default -> throw PgOutput.unexpected(kind);
        }
        if (isStatusDue) {
            sendStatus(NO_LSN);
        }
    }

    /** Lets PostgreSQL remove the WAL before an LSN. Ibid must have stored all its changes durably. */
    public void confirm(long lsn) throws SQLException {
        sendStatus(lsn);
    }

    private void sendStatus(long flushedLsn) throws SQLException {
        ByteBuffer status = ByteBuffer.allocate(STATUS_BYTES)
                .put((byte) 'r')
                .putLong(Math.max(receivedLsn, flushedLsn))
                .putLong(flushedLsn)
                .putLong(flushedLsn)
                .putLong((System.currentTimeMillis() - PgOutput.EPOCH_MS) * 1_000)
                .put((byte) 0);
        copy.writeToCopy(status.array(), 0, STATUS_BYTES);
        copy.flushCopy();
        statusSentNanos = System.nanoTime();
    }

    /** Closes the connection at once. An orderly end would first read the rest of the current transaction. */
    @Override
    public void close() throws SQLException {
        try (decoder) {
            connection.abort(Runnable::run);
        }
    }
}
