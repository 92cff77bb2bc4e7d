package io.ibid.postgres.push;

import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a sequence past the keys that devices have chosen, so that it does not give them to the backend's inserts. It
 * moves before the rows are inserted, and never backwards.
 */
final class KeySequences {
    /** Up to this many values are drawn one by one, which cannot race with the backend as {@code setval} would. */
    private static final long DRAWN_MAX = 100_000;

    /** A sequence will not reach a key that is this many values ahead, such as a random one or a time. */
    private static final long UNREACHABLE = 1_000_000_000;

    /** A key that is further ahead may not lie in the second half of the range, or one device could exhaust it. */
    private static final long NEAR = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(KeySequences.class);

    private static final long WARNING_INTERVAL_MS = 60_000;
    private static final AtomicLong NEXT_WARNING_MS = new AtomicLong();

    private static final String STATE = """
            SELECT seqrelid::regclass, seqincrement, CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END, seqstart,
                   has_sequence_privilege(seqrelid, 'USAGE'), has_sequence_privilege(seqrelid, 'UPDATE'),
                   CASE WHEN has_sequence_privilege(seqrelid, 'USAGE') THEN pg_sequence_last_value(seqrelid) END
            FROM pg_sequence WHERE seqrelid = ?::oid""";

    private static final String DRAW = "SELECT count(nextval(?::oid::regclass)) FROM generate_series(1, ?)";

    /** Does nothing if the backend has come near the key meanwhile. */
    private static final String JUMP = """
            SELECT setval(s, k) FROM (VALUES (?::oid::regclass, ?::bigint, ?::numeric)) v (s, k, step)
            WHERE (k::numeric - pg_sequence_last_value(s)) / step > %s""".formatted(DRAWN_MAX / 2);

    /**
     * @param end the last value that the sequence can give
     * @param last null if the sequence has given no value since its start or a restart
     */
    private record State(
            String name,
            long step,
            long end,
            long start,
            boolean mayDraw,
            boolean maySet,
            @Nullable Long last) {

        /** Returns how many values the sequence gives before it has passed the key. */
        long distanceTo(long key) {
            BigInteger from = last == null ? big(start).subtract(big(step)) : big(last);
            return big(key).subtract(from)
                    .divide(big(step))
                    .max(BigInteger.ZERO)
                    .min(big(Long.MAX_VALUE))
                    .longValue();
        }

        boolean willReach(long key) {
            return (step > 0 ? key <= end : key >= end) && distanceTo(key) > 0 && distanceTo(key) < UNREACHABLE;
        }

        boolean isInSecondHalf(long key) {
            return big(key).subtract(big(start))
                            .abs()
                            .compareTo(big(end).subtract(big(key)).abs())
                    > 0;
        }

        private static BigInteger big(long number) {
            return BigInteger.valueOf(number);
        }
    }

    private KeySequences() {}

    /**
     * Needs the safe search path.
     *
     * @throws SQLException that rejects the insert, if a key would leave the backend too few values
     */
    static void skip(Connection sql, Table table, Column column, List<Long> keys) throws SQLException {
        State state = state(sql, column);
        if (!state.mayDraw) {
            warn(table, state);
            return;
        }
        if (state.last == null) {
            Sql.exists(sql, DRAW, column.sequence(), 1); // only a draw shows where a restarted sequence stands
            state = state(sql, column);
        }
        long furthest = 0;
        long distance = 0;
        for (long key : keys) {
            if (state.willReach(key) && state.distanceTo(key) > distance) {
                furthest = key;
                distance = state.distanceTo(key);
            }
        }
        if (distance > NEAR && state.isInSecondHalf(furthest)) {
            throw RowWriter.refusal(
                    "22003",
                    "the key " + furthest + " would use up most of the sequence of the column " + column.sqlName());
        }
        if (distance > DRAWN_MAX && state.maySet) {
            Sql.exists(sql, JUMP, column.sequence(), furthest, state.step);
            distance = state(sql, column).distanceTo(furthest);
        }
        if (distance > DRAWN_MAX) {
            warn(table, state);
        } else if (distance > 0) {
            Sql.exists(sql, DRAW, column.sequence(), distance);
        }
    }

    private static State state(Connection sql, Column column) throws SQLException {
        List<State> states = Sql.query(
                sql,
                STATE,
                row -> new State(
                        row.getString(1),
                        row.getLong(2),
                        row.getLong(3),
                        row.getLong(4),
                        row.getBoolean(5),
                        row.getBoolean(6),
                        row.getObject(7, Long.class)),
                column.sequence());
        // A migration may have dropped the sequence.
        return states.isEmpty() ? new State("", 1, 0, 0, true, true, 0L) : states.getFirst();
    }

    /** The setup of release 0.4.0 grants too little, and its connectors keep inserting. */
    private static void warn(Table table, State state) {
        long nowMs = System.currentTimeMillis();
        if (nowMs >= NEXT_WARNING_MS.get()) {
            NEXT_WARNING_MS.set(nowMs + WARNING_INTERVAL_MS);
            LOG.warn(
                    "the sequence {} may repeat a key that a device has inserted into {}; run the SQL of `ibid connectors setup` again",
                    state.name,
                    table.sqlName());
        }
    }
}
