package io.ibid.postgres.session;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.TablesEdit;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the tables' options in PostgreSQL, so that a restored server does not sync what an update has left out since its
 * backup. They take one row of {@code ibid.rejections}, as {@link RejectionBackups} do, whose {@code sequence} is their
 * version. Confined to the thread of its connection.
 */
public record OptionsBackup(ConnectorSession session, Connection sql) {
    private static final String REPLACE = """
            WITH older AS (DELETE FROM ibid.rejections WHERE connector = ? AND sequence < ?)
            INSERT INTO ibid.rejections (connector, generation, sequence, collection, id, sql_state, message)
            VALUES (?, '', ?, '', '', 'options', ?) ON CONFLICT DO NOTHING""";

    private record SavedOptions(long version, String encoded) {}

    static String ownerOf(String slot) {
        return "options:" + slot;
    }

    /** Saves the options if they are newer than those in PostgreSQL, and halts if they are older. */
    public void saveOrHalt() throws SQLException {
        long version = session.store().configuration().optionsVersion();
        long saved = read().version;
        if (saved > version) {
            throw new Halt(
                    "the tables' options were updated after this server's backup, and a resync applies them", "");
        }
        if (saved < version) {
            String owner = ownerOf(session.slot());
            String encoded =
                    Base64.getEncoder().encodeToString(Cbor.encode(present().tables()));
            Positions.update(sql, REPLACE, owner, version, owner, version, encoded);
        }
    }

    /** Returns the request that applies newer options, or null if PostgreSQL has none. It adds no collection. */
    public Value.@Nullable Struct findLostUpdate() throws SQLException {
        SavedOptions saved = read();
        if (saved.version <= session.store().configuration().optionsVersion()) {
            return null;
        }
        Value tables = Cbor.decode(Base64.getDecoder().decode(saved.encoded));
        TablesEdit newer = new TablesEdit(Value.Struct.EMPTY.with("tables", tables));
        newer.retain(session.settings().collections());
        return Value.Struct.EMPTY.with("tables", newer.tables());
    }

    private TablesEdit present() {
        return new TablesEdit(session.store().configuration().tables().configuration());
    }

    private SavedOptions read() throws SQLException {
        List<SavedOptions> found = Sql.query(
                sql,
                "SELECT sequence, message FROM ibid.rejections WHERE connector = ? ORDER BY 1 DESC LIMIT 1",
                row -> new SavedOptions(row.getLong(1), row.getString(2)),
                ownerOf(session.slot()));
        return found.isEmpty() ? new SavedOptions(0, "") : found.getFirst();
    }
}
