package io.ibid.postgres.session;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.value.ByteReader;
import io.ibid.postgres.change.RejectionBackup;
import io.ibid.postgres.table.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores {@link RejectionBackup}s in {@code ibid.rejections}, because another table would need a new setup. Their rows have
 * a {@code connector} of their own and no collection, so no release takes them for outcomes. The {@code generation} is a
 * backup's name, {@code sequence} numbers its chunks, and {@code id} has the dot of its retry. Confined to the thread of its
 * connection.
 */
public record RejectionBackups(String slot, Connection sql) {
    /** The replication stream carries each row in one piece. */
    private static final int CHUNK_CHARS = 256 << 10;

    private static final int NAMES_PER_PAGE = 1_000;

    private static final String INSERT = """
            INSERT INTO ibid.rejections (connector, generation, sequence, collection, id, sql_state, message)
            SELECT ?, ?, number, '', '', 'backup', chunk FROM unnest(CAST(? AS text[])) WITH ORDINALITY AS chunks (chunk, number)""";

    /** @param retry the write that has retried the rejection, or null */
    public record Stored(RejectionBackup backup, @Nullable Dot retry) {}

    /** No slot has a colon in its name. */
    static String ownerOf(String slot) {
        return "backup:" + slot;
    }

    public void add(List<RejectionBackup> backups) throws SQLException {
        Map<UUID, RejectionBackup> named = new LinkedHashMap<>();
        backups.forEach(backup -> named.put(backup.name(), backup));
        remove(named.keySet());
        try (PreparedStatement insert = sql.prepareStatement(INSERT)) {
            for (Map.Entry<UUID, RejectionBackup> backup : named.entrySet()) {
                insert.setString(1, ownerOf(slot));
                insert.setString(2, backup.getKey().toString());
                insert.setObject(3, chunksOf(backup.getValue().encode()));
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }

    private static String[] chunksOf(String text) {
        return IntStream.iterate(0, start -> start < text.length(), start -> start + CHUNK_CHARS)
                .mapToObj(start -> text.substring(start, Math.min(text.length(), start + CHUNK_CHARS)))
                .toArray(String[]::new);
    }

    public void remove(Collection<UUID> names) throws SQLException {
        change("DELETE FROM ibid.rejections", names);
    }

    public void unmarkRetried(Collection<UUID> names) throws SQLException {
        change("UPDATE ibid.rejections SET id = ''", names);
    }

    private void change(String statement, Collection<UUID> names) throws SQLException {
        if (!names.isEmpty()) {
            Positions.update(
                    sql,
                    statement + " WHERE connector = ? AND generation = ANY (CAST(? AS text[]))",
                    ownerOf(slot),
                    names.stream().map(UUID::toString).toArray(String[]::new));
        }
    }

    /** A retried rejection keeps its backup, since the server may be lost before it has pushed the retry. */
    public void markRetried(Map<UUID, Dot> retries) throws SQLException {
        try (PreparedStatement update = sql.prepareStatement(
                "UPDATE ibid.rejections SET id = ? WHERE connector = ? AND generation = ? AND sequence = 1")) {
            for (Map.Entry<UUID, Dot> retry : retries.entrySet()) {
                Dot dot = retry.getValue();
                update.setString(
                        1,
                        HexFormat.of().toHexDigits(dot.hlc())
                                + HexFormat.of().formatHex(dot.actor().bytes()));
                update.setString(2, ownerOf(slot));
                update.setString(3, retry.getKey().toString());
                update.addBatch();
            }
            update.executeBatch();
        }
    }

    /** Returns the next page of names. */
    public List<UUID> namesAfter(@Nullable UUID last) throws SQLException {
        return Sql.query(
                sql,
                "SELECT generation FROM ibid.rejections WHERE connector = ? AND generation > ? AND sequence = 1 ORDER BY 1 LIMIT ?",
                row -> UUID.fromString(row.getString(1)),
                ownerOf(slot),
                Objects.toString(last, ""),
                NAMES_PER_PAGE);
    }

    /** Returns null if the backup has expired. */
    public @Nullable Stored find(UUID name) throws SQLException {
        List<Stored> found = Sql.query(
                sql,
                "SELECT string_agg(message, '' ORDER BY sequence), max(id) FROM ibid.rejections"
                        + " WHERE connector = ? AND generation = ? GROUP BY generation",
                row -> new Stored(RejectionBackup.decode(row.getString(1)), dotOf(row.getString(2))),
                ownerOf(slot),
                name.toString());
        return found.isEmpty() ? null : found.getFirst();
    }

    private static @Nullable Dot dotOf(String hex) {
        ByteReader in = new ByteReader(HexFormat.of().parseHex(hex));
        return hex.isEmpty() ? null : new Dot(in.fixed64(), Actor.of(in.bytes(Actor.LENGTH)));
    }
}
