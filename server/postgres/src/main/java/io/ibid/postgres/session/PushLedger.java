package io.ibid.postgres.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Path;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.SurvivingWrites;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorStore;
import io.ibid.postgres.store.PullPosition;
import io.ibid.postgres.table.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table {@code ibid.ledger}, which makes the push idempotent. For each row and actor it has the time of the newest
 * write that was pushed, and for a counter also the actor's total. It also names the authors whose connector has
 * written. So a write that the server has lost, in a restore or by an eviction, is not applied again when a device brings
 * it back. Thread-safe.
 */
public final class PushLedger {
    private static final Logger LOG = LoggerFactory.getLogger(PushLedger.class);

    private static final int KEPT_DAYS = 90;

    /** A counter's entry lasts longer, because only its total divides a share into pushed and lost increments. */
    private static final int COUNTER_KEPT_DAYS = 730;

    private static final int KEYS_PER_QUERY = 10_000;

    private static final UUID READ_MARK = UUID.nameUUIDFromBytes("read mark".getBytes(UTF_8));

    /** Commits durably whatever the role's setting is, or a crash of PostgreSQL would look like a rollback. */
    private static final String MARK_READS = """
            INSERT INTO ibid.ledger (connector, key, hlc, epoch, total)
            SELECT ?, ?, pg_current_wal_insert_lsn() - '0/0', 0, 0 FROM current_setting('synchronous_commit') AS usual,
              set_config('synchronous_commit', CASE usual WHEN 'off' THEN 'local' ELSE usual END, true)
            ON CONFLICT (connector, key) DO UPDATE SET hlc = pg_current_wal_insert_lsn() - '0/0' RETURNING hlc""";

    /** An actor begins with its author, which outlasts a restart. A connector has its own; see {@link Author#connector}. */
    private static final int AUTHOR_BYTES = 12;

    private static final String END_SHARED_ACTORS =
            "UPDATE ibid.ledger SET hlc = ? WHERE connector = ? AND key = ? AND hlc = " + Long.MAX_VALUE;

    private static final String IS_WRITABLE = """
            SELECT FROM unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) AS privilege
            HAVING bool_and(has_table_privilege(to_regclass('ibid.ledger'), privilege))""";

    private static final String LAST_CONTACT = """
            SELECT id::text::bigint FROM (SELECT xmin FROM ibid.positions WHERE connector = ?
              UNION ALL SELECT xmin FROM ibid.ledger WHERE connector = ? AND key = ?) AS contacts (id)
            WHERE age(id) >= 0 ORDER BY age(id) LIMIT 1""";

    /** Looks up each key alone, so that no plan scans the table while its statistics are stale. */
    private static final String FIND = """
            SELECT wanted, hlc, epoch, total FROM unnest(CAST(? AS uuid[])) AS wanted,
            LATERAL (SELECT * FROM ibid.ledger WHERE connector = ? AND key = wanted LIMIT 1) AS found""";

    private static final String UPSERT = """
            INSERT INTO ibid.ledger AS old (connector, expires, key, hlc, epoch, total)
            SELECT ?, CASE WHEN ? THEN current_date + %s END, *
            FROM unnest(CAST(? AS uuid[]), CAST(? AS bigint[]), CAST(? AS bigint[]), CAST(? AS bigint[]))
            ON CONFLICT (connector, key) DO UPDATE
            SET hlc = EXCLUDED.hlc, epoch = EXCLUDED.epoch, total = EXCLUDED.total, expires = EXCLUDED.expires
            WHERE old.hlc < EXCLUDED.hlc""".formatted(KEPT_DAYS);

    /** What PostgreSQL has of one actor's writes. The last two numbers are 0 unless the entry is a counter's. */
    public record Entry(long hlc, long epochHlc, long total) {
        /** PostgreSQL has all that the connector writes, because it comes from there. */
        public static final Entry EVERYTHING = new Entry(Long.MAX_VALUE, 0, 0);

        static Entry of(FieldWrite write) {
            FieldWrite.CounterShare share = write.share();
            long hlc = write.dot().hlc();
            return share == null ? new Entry(hlc, 0, 0) : new Entry(hlc, share.epochHlc(), share.after());
        }

        public boolean covers(FieldWrite write) {
            return hlc >= write.dot().hlc();
        }

        Entry newer(Entry other) {
            return other.hlc > hlc ? other : this;
        }
    }

    /**
     * A document whose writes a copy has settled without an event: its row will equal it, or its lost writes are listed.
     *
     * @param writes see {@link #writesOf}
     * @param pending the writes of its unconfirmed events, which only their push may record
     */
    public record Matched(DocumentKey key, List<FieldWrite> writes, List<FieldWrite> pending) {}

    /** The result of {@link #lookUp}. */
    public interface Entries {
        @Nullable
        Entry of(DocumentKey document, FieldWrite write);
    }

    private final ConnectorStore store;
    private final String slot;
    private final Set<Actor> recordedActors = ConcurrentHashMap.newKeySet();
    private volatile boolean exists;

    /** The entries that never expire, among them those of whole authors. Null until {@link #readAuthors}. */
    private volatile @Nullable Map<UUID, Long> authorHlcs;

    PushLedger(ConnectorStore store, String slot) {
        this.store = store;
        this.slot = slot;
    }

    /** Looks for the table, which a database lacks if an earlier setup script has prepared it. */
    public void open(Connection sql) throws SQLException, InterruptedException {
        exists = isWritable(sql);
        store.configuration().storeHasLedger(exists);
        if (!exists) {
            LOG.warn(
                    "The connector with the slot {} cannot write ibid.ledger, so increments may count twice after a"
                            + " restore. Run the SQL of `ibid connectors setup` again, and restart the server",
                    slot);
        }
    }

    private static boolean isWritable(Connection sql) throws SQLException {
        return Sql.exists(sql, IS_WRITABLE);
    }

    /**
     * Returns writes whose entries cover all that a document includes: the newest of each actor, even if it is
     * overwritten, and each share of a counter. The connector's own actors need none.
     */
    public List<FieldWrite> writesOf(Record record) {
        List<FieldWrite> writes = new ArrayList<>();
        VersionVector vv = record.vv();
        for (int i = 0; i < vv.size(); i++) {
            if (!isOfConnector(vv.actor(i))) {
                writes.add(new FieldWrite(Path.ROOT, new Dot(vv.hlc(i), vv.actor(i)), null));
            }
        }
        ConnectorEvent whole = writes.isEmpty() ? null : ConnectorEvent.of(record.commit(), null, record, false);
        if (whole != null) {
            whole.writes().stream()
                    .filter(write ->
                            write.share() != null && !isOfConnector(write.dot().actor()))
                    .forEach(writes::add);
        }
        return writes;
    }

    /** Returns the writes that have left the cells or the deletion of a document, except those of the present connector. */
    public List<FieldWrite> survivingWrites(Record record) {
        if (record.vv().filter(dot -> !isOfConnector(dot.actor())).size() == 0) {
            return List.of();
        }
        return Stream.concat(
                        SurvivingWrites.of(record.document()).stream(),
                        SurvivingWrites.repeatedBy(this::isOfConnector, record.document()).stream())
                .filter(write -> !isOfConnector(write.dot().actor()))
                .toList();
    }

    /** Returns the {@link SurvivingWrites#losingInserts} of others than the connector. */
    public List<FieldWrite> losingInserts(Record record) {
        return SurvivingWrites.losingInserts(record.document()).stream()
                .filter(write -> !isOfConnector(write.dot().actor()))
                .toList();
    }

    /** Returns a function that gives the entry of each of these writes, or null if PostgreSQL has none. */
    public Entries lookUp(Connection sql, Map<DocumentKey, List<FieldWrite>> writes) throws SQLException {
        Set<UUID> keys = new HashSet<>();
        writes.forEach((document, ofDocument) -> ofDocument.forEach(write -> {
            keys.add(keyOf(document, write));
            keys.add(keyOfAuthor(write.dot().actor()));
        }));
        List<UUID> all = List.copyOf(keys);
        Map<UUID, Entry> found = new HashMap<>();
        for (int from = 0; from < all.size(); from += KEYS_PER_QUERY) {
            found.putAll(find(sql, all.subList(from, Math.min(all.size(), from + KEYS_PER_QUERY))));
        }
        return (document, write) -> {
            Entry ofAuthor = found.get(keyOfAuthor(write.dot().actor()));
            return ofAuthor != null && ofAuthor.covers(write) ? ofAuthor : found.get(keyOf(document, write));
        };
    }

    /** Prepares {@link #isOfFormerConnector}. The first call of a session scans the ledger. */
    public void readAuthors(Connection sql) throws SQLException {
        if (authorHlcs == null && exists) {
            Map<UUID, Long> found = new HashMap<>();
            Sql.query(
                            sql,
                            "SELECT key, hlc FROM ibid.ledger WHERE connector = ? AND expires IS NULL",
                            row -> Map.entry(UUID.fromString(row.getString(1)), row.getLong(2)),
                            slot)
                    .forEach(entry -> found.put(entry.getKey(), entry.getValue()));
            authorHlcs = found;
        }
    }

    /** Whether the connector has made a write before a restore of the server. This runs no SQL. */
    public boolean isOfFormerConnector(FieldWrite write) {
        Map<UUID, Long> authors = authorHlcs;
        return authors != null
                && authors.getOrDefault(keyOfAuthor(write.dot().actor()), 0L)
                        >= write.dot().hlc();
    }

    /** Returns the time before which a write may lack its entry although it was pushed, or 0 if none can have expired. */
    public long expiredBeforeMs(long nowMs) {
        long horizonMs = nowMs - TimeUnit.DAYS.toMillis(KEPT_DAYS);
        return store.feed().createdMs() < horizonMs ? horizonMs : 0;
    }

    /** Whether the table has any entry of this connector. Otherwise it is missing or new, and proves nothing. */
    public boolean hasEntries(Connection sql) throws SQLException {
        return exists && Sql.exists(sql, "SELECT FROM ibid.ledger WHERE connector = ? LIMIT 1", slot);
    }

    /** Stores a {@link PullPosition#readMark} after all queries so far. A rollback of what they have seen removes it too. */
    public PullPosition markReads(Connection sql, PullPosition position) throws SQLException {
        return exists
                ? position.withReadMark(Sql.query(sql, MARK_READS, row -> row.getLong(1), slot, READ_MARK)
                        .getFirst())
                : position;
    }

    /** Without the table, this returns a mark that contradicts none. */
    long readMark(Connection sql) throws SQLException {
        Entry mark = find(sql, Set.of(READ_MARK)).get(READ_MARK);
        return !exists ? Long.MAX_VALUE : mark == null ? 0 : mark.hlc();
    }

    /** Whether the feed has the events that PostgreSQL has applied. A folder that was put back gives their numbers to others. */
    boolean feedHasPush(Connection sql, ConnectorCheckpoint stored, long applied) throws SQLException {
        UUID key = keyOfLastPush(stored.generation());
        Entry last = find(sql, Set.of(key)).get(key);
        return applied <= store.feed().lastSequence()
                && (last == null
                        || last.hlc() <= stored.confirmed().sequence()
                        || last.total() == store.feed().fingerprint(last.hlc()));
    }

    /** Returns the transaction id of the last heartbeat or push that PostgreSQL has, or 0. The table must exist. */
    public long lastContactXid(Connection sql) throws SQLException {
        List<String> generations = Sql.query(
                sql, "SELECT generation FROM ibid.positions WHERE connector = ?", row -> row.getString(1), slot);
        return generations.isEmpty()
                ? 0
                : Sql.query(sql, LAST_CONTACT, row -> row.getLong(1), slot, slot, keyOfLastPush(generations.getFirst()))
                        .stream()
                        .findFirst()
                        .orElse(0L);
    }

    /** This entry has the sequence number of the last pushed event as its time, and the event's fingerprint as its total. */
    private static UUID keyOfLastPush(String generation) {
        return UUID.nameUUIDFromBytes(("last push " + generation).getBytes(UTF_8));
    }

    /** Whether the entry of one of the connector's present actors covers this actor. */
    private boolean isOfConnector(Actor actor) {
        return store.writer().actors().stream().map(Author::prefixOf).anyMatch(Author.prefixOf(actor)::equals);
    }

    /**
     * Finds the writes that earlier transactions have pushed, or that earlier ones of these changes bring. Only a merge
     * or an inherited event can repeat those.
     *
     * @return by sequence number an entry or null for each write, unless the event has no entry.
     */
    public Map<Long, List<@Nullable Entry>> findPushed(Connection sql, List<PendingChange> changes)
            throws SQLException {
        long inheritedEnd = store.checkpoint().get().inheritedEnd();
        Set<UUID> keys = new HashSet<>();
        Map<Actor, UUID> authors = new HashMap<>();
        for (PendingChange pending : changes) {
            for (FieldWrite write : repeatableWrites(pending, inheritedEnd)) {
                keys.add(keyOf(pending.key(), write));
                keys.add(authors.computeIfAbsent(write.dot().actor(), PushLedger::keyOfAuthor));
            }
        }
        if (!exists || (keys.isEmpty() && changes.stream().allMatch(pending -> pending.sequence() > inheritedEnd))) {
            return Map.of();
        }
        Map<UUID, Entry> found = find(sql, keys);
        // The event before a losing insert has writes of the same actor, and does not make it a duplicate.
        Map<UUID, Entry> stored = Map.copyOf(found);
        Map<Long, List<@Nullable Entry>> pushed = new HashMap<>();
        for (PendingChange pending : changes) {
            List<@Nullable Entry> entries = new ArrayList<>();
            for (FieldWrite write : repeatableWrites(pending, inheritedEnd)) {
                Entry ofAuthor = found.get(authors.get(write.dot().actor()));
                boolean covers =
                        ofAuthor != null && ofAuthor.hlc() >= write.dot().hlc();
                Map<UUID, Entry> known = pending.change().event().isLosingInsert() ? stored : found;
                entries.add(covers ? ofAuthor : known.get(keyOf(pending.key(), write)));
            }
            boolean isInheritedFromCopy =
                    pending.commit() == ConnectorEvents.COPY_COMMIT && pending.sequence() <= inheritedEnd;
            if (isInheritedFromCopy || entries.stream().anyMatch(Objects::nonNull)) {
                pushed.put(pending.sequence(), entries);
            }
            addEntries(found, pending);
        }
        return pushed;
    }

    private static List<FieldWrite> repeatableWrites(PendingChange pending, long inheritedEnd) {
        ConnectorEvent event = pending.change().event();
        return event.origin() == ConnectorEvent.Origin.STORE
                        && !event.isLosingInsert()
                        && pending.sequence() > inheritedEnd
                ? List.of()
                : event.writes();
    }

    private Map<UUID, Entry> find(Connection sql, Collection<UUID> keys) throws SQLException {
        if (!exists) {
            return Map.of();
        }
        Map<UUID, Entry> found = new HashMap<>();
        Sql.query(
                        sql,
                        FIND,
                        row -> Map.entry(
                                row.getObject(1, UUID.class),
                                new Entry(row.getLong(2), row.getLong(3), row.getLong(4))),
                        sql.createArrayOf("uuid", keys.toArray()),
                        slot)
                .forEach(entry -> found.put(entry.getKey(), entry.getValue()));
        return found;
    }

    /** Records the writes of changes in the transaction of their push, after their {@link #findPushed}. */
    public void record(Connection sql, List<PendingChange> changes) throws SQLException {
        // In the order of the index, neighbouring keys share its pages.
        Map<UUID, Entry> entries = new TreeMap<>();
        changes.forEach(pending -> addEntries(entries, pending));
        boolean areNew = exists
                && changes.size() >= BulkInsert.ROWS_MIN
                && changes.stream().allMatch(pending -> pending.change().isInsert());
        if (areNew && tryInsert(sql, entries)) {
            entries.clear();
        }
        changes.stream()
                .mapToLong(PendingChange::sequence)
                .max()
                .ifPresent(last -> entries.put(
                        keyOfLastPush(store.checkpoint().get().generation()),
                        new Entry(last, 0, store.feed().fingerprint(last))));
        // The rows have the ids of subtransactions. This one gets a later id, which lastContactXid reads.
        Savepoint afterRows = sql.setSavepoint();
        upsert(sql, entries, true);
        sql.releaseSavepoint(afterRows);
    }

    /** Returns false if a document has had entries in an earlier life. */
    private boolean tryInsert(Connection sql, Map<UUID, Entry> entries) throws SQLException {
        String expires = Sql.strings(sql, "SELECT to_char(current_date + " + KEPT_DAYS + ", 'YYYY-MM-DD')")
                .getFirst();
        BulkInsert insert = new BulkInsert("ibid.ledger (connector, expires, key, hlc, epoch, total)");
        entries.forEach((key, entry) -> insert.add(List.of(
                slot,
                expires,
                key.toString(),
                Long.toString(entry.hlc),
                Long.toString(entry.epochHlc),
                Long.toString(entry.total))));
        return insert.tryExecute(sql);
    }

    private static void addEntries(Map<UUID, Entry> entries, PendingChange pending) {
        // The dot of a loss would cover the same actor's earlier writes, which a later event may still bring.
        if (!pending.change().isLoss()) {
            for (FieldWrite write : pending.change().event().writes()) {
                entries.merge(keyOf(pending.key(), write), Entry.of(write), Entry::newer);
            }
        }
    }

    /** Records the writes that no push will record, because a resync has dropped their events. */
    public void recordMatched(Connection sql, List<Matched> documents) throws SQLException {
        Map<UUID, Entry> entries = new HashMap<>();
        for (Matched document : documents) {
            document.writes()
                    .forEach(write -> entries.merge(keyOf(document.key(), write), Entry.of(write), Entry::newer));
            document.pending()
                    .forEach(write -> entries.computeIfPresent(
                            keyOf(document.key(), write), (key, entry) -> entry.covers(write) ? null : entry));
        }
        upsert(sql, entries, true);
    }

    /** Records the authors under which the connector has written, unless that is done already. */
    public void recordAuthors(Connection sql) throws SQLException {
        Set<Actor> actors = new HashSet<>(store.writer().actors());
        actors.removeAll(recordedActors);
        Map<UUID, Entry> entries = new HashMap<>();
        actors.forEach(actor -> entries.put(keyOfAuthor(actor), Entry.EVERYTHING));
        upsert(sql, entries, false);
        for (Actor actor : actors) {
            endSharedActors(sql, actor);
        }
        recordedActors.addAll(actors);
    }

    /**
     * A ledger may have an entry for a whole author, from a server whose connector shared its actors with statements.
     * This limits the entry to the times that the store's clock can have issued so far.
     */
    private void endSharedActors(Connection sql, Actor actor) throws SQLException {
        if (exists) {
            try (PreparedStatement update = sql.prepareStatement(END_SHARED_ACTORS)) {
                update.setLong(1, HybridClock.at(store.database().feeds().latestClockMs()));
                update.setString(2, slot);
                update.setObject(3, keyOfAuthor(new Author(actor).connector().name()));
                update.executeUpdate();
            }
        }
    }

    private void upsert(Connection sql, Map<UUID, Entry> entries, boolean expires) throws SQLException {
        if (!exists || entries.isEmpty()) {
            return;
        }
        try (PreparedStatement upsert = sql.prepareStatement(UPSERT)) {
            upsert.setString(1, slot);
            upsert.setBoolean(2, expires);
            upsert.setArray(3, sql.createArrayOf("uuid", entries.keySet().toArray()));
            upsert.setObject(4, column(entries, Entry::hlc));
            upsert.setObject(5, column(entries, Entry::epochHlc));
            upsert.setObject(6, column(entries, Entry::total));
            upsert.executeUpdate();
        }
    }

    private static long[] column(Map<UUID, Entry> entries, ToLongFunction<Entry> number) {
        return entries.values().stream().mapToLong(number).toArray();
    }

    void removeExpired(Connection sql) throws SQLException {
        remove(
                sql,
                " AND expires < current_date AND (total = 0 OR expires < current_date - "
                        + (COUNTER_KEPT_DAYS - KEPT_DAYS) + ")");
    }

    public void removeAll(Connection sql) throws SQLException {
        remove(sql, "");
    }

    private void remove(Connection sql, String condition) throws SQLException {
        if (isWritable(sql)) {
            try (PreparedStatement delete =
                    sql.prepareStatement("DELETE FROM ibid.ledger WHERE connector = ?" + condition)) {
                delete.setString(1, slot);
                delete.executeUpdate();
            }
        }
    }

    /** A counter has its own entry. All other writes of an actor to a row share one, as in a version vector. */
    private static UUID keyOf(DocumentKey document, FieldWrite write) {
        ByteWriter name = new ByteWriter(96).bytes(write.dot().actor().bytes());
        name.blob(document.collection().getBytes(UTF_8));
        Cbor.write(name, document.id().value());
        if (write.share() != null) {
            write.path().keys().forEach(key -> name.blob(key.getBytes(UTF_8)));
        }
        return UUID.nameUUIDFromBytes(name.toByteArray());
    }

    private static UUID keyOfAuthor(Actor actor) {
        return UUID.nameUUIDFromBytes(Arrays.copyOf(actor.bytes(), AUTHOR_BYTES));
    }
}
