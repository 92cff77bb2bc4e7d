package io.ibid.postgres.push;

import io.ibid.core.crdt.Actor;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.UnappliedInsert;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
            SELECT seqrelid::regclass, seqincrement, seqmin, seqmax, seqstart,
                   has_sequence_privilege(seqrelid, 'USAGE'), has_sequence_privilege(seqrelid, 'UPDATE'),
                   CASE WHEN has_sequence_privilege(seqrelid, 'USAGE') THEN pg_sequence_last_value(seqrelid) END
            FROM pg_sequence WHERE seqrelid = ?::oid""";

    private static final String MAY_READ = """
            SELECT FROM pg_class WHERE oid = ?::oid AND has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE')""";

    private static final String DRAW = "SELECT count(nextval(?::oid::regclass)) FROM generate_series(1, ?)";

    /** Does nothing if the backend has come near the key meanwhile. */
    private static final String JUMP = """
            SELECT setval(s, k) FROM (VALUES (?::oid::regclass, ?::bigint, ?::numeric)) v (s, k, step)
            WHERE (k::numeric - pg_sequence_last_value(s)) / step > %s""".formatted(DRAWN_MAX / 2);

    /**
     * @param last null if the sequence has given no value since its start or a restart
     */
    private record State(
            String name,
            long step,
            long min,
            long max,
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
            return isInRange(key) && distanceTo(key) > 0;
        }

        /** Whether the sequence may have given this key, or may give it one day. */
        boolean isInRange(long key) {
            // Otherwise one random key just above a billion would move the sequence to where it reaches all the others.
            boolean isRandom = step > 0 && key >= UNREACHABLE && (last == null ? start : last) < UNREACHABLE / 10;
            return key >= min && key <= max && distanceTo(key) < UNREACHABLE && !isRandom;
        }

        boolean isInSecondHalf(long key) {
            return big(key).subtract(big(start))
                            .abs()
                            .compareTo(
                                    big(step > 0 ? max : min).subtract(big(key)).abs())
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
            if (!mayReach(sql, column, state, keys)) {
                return;
            }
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

    /** Whether a sequence that has given no value yet may reach a key. Without the right to read it, only its bounds are known. */
    private static boolean mayReach(Connection sql, Column column, State unused, List<Long> keys) throws SQLException {
        if (!Sql.exists(sql, MAY_READ, column.sequence())) {
            return keys.stream().anyMatch(key -> key >= unused.min && key <= unused.max);
        }
        long next = Sql.query(sql, "SELECT last_value FROM " + unused.name, row -> row.getLong(1))
                .getFirst();
        State restarted =
                new State(unused.name, unused.step, unused.min, unused.max, next, unused.mayDraw, unused.maySet, null);
        return keys.stream().anyMatch(restarted::isInRange);
    }

    /** Warns once for each table into which an app inserts a key that the backend could get too, even if none collides. */
    static void warnOfReachableKeys(ConnectorSession session, Connection sql, List<PendingChange> changes)
            throws SQLException {
        Map<Column, State> states = new HashMap<>();
        for (PendingChange pending : changes) {
            RowChange change = pending.change();
            Table table = change.table();
            if (!table.hasSequenceKey()
                    || !(UnappliedInsert.isInsert(change.event()) || change.isCollision())
                    || ConnectorEvents.authorOf(change.event()).equals(Actor.ZERO)
                    || session.activity().hasKeyWarning(table.collection())) {
                continue;
            }
            Value id = pending.key().id().value();
            for (Column column : table.uniqueColumns()) {
                Value part = id instanceof Value.Struct members ? members.get(column.name()) : id;
                if (column.sequence() != 0 && part instanceof Value.Int(long key)) {
                    State state = states.containsKey(column) ? states.get(column) : state(sql, column);
                    states.put(column, state);
                    if (state.isInRange(key)) {
                        String warning = "A device has inserted the key " + key + " into " + table.collection()
                                + ", which lies in the range of the sequence " + state.name
                                + ". If the backend or another device takes such a key too, the insert and its children are rejected."
                                + " Let devices choose random keys above that range; see docs/guide/postgres-writes.md";
                        LOG.warn("{}", warning);
                        session.activity().onKeyWarning(table.collection(), warning);
                    }
                }
            }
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
                        row.getLong(5),
                        row.getBoolean(6),
                        row.getBoolean(7),
                        row.getObject(8, Long.class)),
                column.sequence());
        // A migration may have dropped the sequence.
        return states.isEmpty() ? new State("", 1, 0, 0, 0, true, true, 0L) : states.getFirst();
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
